package payer_test

import (
	"testing"

	"github.com/posnet/posnet/internal/pay/payer"
)

func TestASweepLeavesOnlyWhatIsNotKnownToBeDone(t *testing.T) {
	t.Parallel()
	for _, route := range routes {
		d := newDesk(t)
		d.pay(d.order("paid", route), payer.Pending)
		d.solo.Forge()
		d.pay(d.order("pending", route), payer.Pending)

		d.Sweep(t.Context(), d.order("next", route))
		each, whole := d.Resume(t.Context(), nil, d.terms)
		if whole.Err != nil || len(each) != 1 || each[0].Sent.Name != "pending" {
			t.Errorf("got %+v, %v; want only the pending payment", each, whole.Err)
		}

		if _, whole := d.Resume(t.Context(), []string{"paid"}, d.terms); whole.Outcome != payer.Paid {
			t.Errorf("by its name, a payment that was swept is %s (%v)", whole.Outcome, whole.Err)
		}
		d.pay(d.order("paid", route), payer.Paid)
	}
}

func TestASweepLeavesACancelledTicketToBeReportedOnce(t *testing.T) {
	t.Parallel()
	d := newDesk(t)
	d.pay(d.order("mistake", byTicket), payer.Pending)
	d.must(d.Cancel(t.Context(), payer.Target{Label: "mistake"}, d.terms).Err)
	d.solo.Forge()

	d.Sweep(t.Context(), d.order("next", byTicket))
	if each, whole := d.Resume(t.Context(), nil, d.terms); whole.Err == nil || len(each) != 1 || each[0].Outcome != payer.Cancelled {
		t.Errorf("got %+v, %v; want the cancelled payment, and an error", each, whole.Err)
	}
	if each, whole := d.Resume(t.Context(), nil, d.terms); whole.Err != nil || len(each) != 0 {
		t.Errorf("the second time: got %+v, %v; want nothing", each, whole.Err)
	}
}
