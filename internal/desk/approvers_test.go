package desk_test

import (
	"fmt"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/internal/desk"
	"github.com/posnet/posnet/internal/desk/store"
	"github.com/posnet/posnet/internal/pay/request"
)

// approveAtOnce leaves what approvals do that have all read the request before any was stored: a copy with only one each.
func (o *office) approveAtOnce(e *desk.Entry, by ...httpapitest.Party) {
	o.t.Helper()
	directory, err := store.Open(vfs.Default, o.dir, o.Genesis())
	o.must(err)
	for _, person := range by {
		o.must(directory.AddCopy(e.ID, o.signed(e.Opened.Request(), person).Marshal()))
	}
}

func TestARequestThatHasEndedKeepsApprovalsThatCameAtOnce(t *testing.T) {
	t.Parallel()
	for _, status := range []string{request.Cancelled, request.Final} {
		t.Run(status, func(t *testing.T) {
			t.Parallel()
			o := newOffice(t)
			o.names += fmt.Sprintf("Alice,%s\nBob,%s\n", o.Alice.Address, o.Bob.Address)
			e := o.propose("mill-17")
			o.approveAtOnce(e, o.Alice, o.Bob)
			if status == request.Cancelled {
				cancellation := o.entry(o.ProposeCancellation(o.ctx, e.ID))
				o.approve(cancellation, o.Bob, o.Carol)
				o.LookAt(o.ctx, cancellation.ID)
			}

			hasBoth := func(when string) {
				t.Helper()
				o.reads(e.Link, "Alice", "Bob")
				got, want := o.is(e, status).Opened.Request().Marshal(), o.signed(e.Opened.Request(), o.Alice, o.Bob).Marshal()
				if string(got) != string(want) {
					t.Errorf("%s, the approval file is\n%s\nwant\n%s", when, got, want)
				}
			}
			o.settle()
			hasBoth("with its directory")

			o.SetRecent(0)
			o.settle()
			if left := o.files(e, "*"); len(left) > 0 {
				t.Fatalf("the request still has %v", left)
			}
			o.restart()
			hasBoth("with only its record")
		})
	}
}
