package payer_test

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/internal/pay/outbox"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

// delivery returns another account's nameless file, in which the signer delivers order-1.
func (d *desk) delivery(name string) *approval.File {
	tx := httpapitest.Deal(chain.Part{From: d.terms.Signer.Account, To: d.solo.Spare, Amount: 5, Memo: []byte("order-1")})
	tx.From, tx.Nonce, tx.ValidUntil = d.solo.Spare, settlement.NameOf(d.Genesis(), name).Ticket(), httpapitest.Time+hours
	return &approval.File{Genesis: d.Genesis(), Name: name, Tx: tx}
}

func TestAPartnersNameIsRefusedForADealOfARun(t *testing.T) {
	t.Parallel()
	d := newDesk(t)
	file := d.delivery("buy#1")
	settlement.NameOf(d.Genesis(), "buy").SetDeal(&file.Tx, 0, 2, chain.Tag{1}, nil)

	_, err := d.Open(t.Context(), file, "buy.json", "order-1", d.terms)
	if err == nil || !strings.Contains(err.Error(), "a deal of a run") {
		t.Errorf("got %v, want a refusal", err)
	}
}

func TestADeliveryThatAnEarlierReleaseHasApprovedKeepsItsName(t *testing.T) {
	t.Parallel()
	d := newDesk(t)
	dir := t.TempDir()
	d.connect(payer.Outbox{Dir: dir})
	file := d.delivery("buy")
	box, err := outbox.At(dir)
	d.must(err)
	d.must(box.PutTicket(&outbox.Ticket{
		Name: "order-1", Genesis: d.Genesis(), Account: d.terms.Signer.Account, From: file.Tx.From, Nonce: file.Tx.Nonce,
		Files: []outbox.ApprovalFile{outbox.NewApprovalFile("buy.json", &file.Tx)},
	}))

	_, err = d.Open(t.Context(), file, "buy.json", "order-1", d.terms)
	d.must(err)
	d.nameIs("order-1", payer.NameAwaitsApproval)
	d.refuses(d.order("order-1", byTicket), "given to another transaction")

	other := d.delivery("buy-2")
	settlement.NameOf(d.Genesis(), "buy-2").SetSingle(&other.Tx, nil)
	_, err = d.Open(t.Context(), other, "2.json", "order-1", d.terms)
	if err == nil || !strings.Contains(err.Error(), "given to another") {
		t.Errorf("got %v, want a refusal", err)
	}
}
