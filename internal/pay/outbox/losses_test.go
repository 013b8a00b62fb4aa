package outbox

import (
	"slices"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// The fixture has an entry, a ticket and a note of losses, as release 0.6.0 writes them. Never change it.
func TestStoredLossesOpen(t *testing.T) {
	t.Parallel()
	box := &Box{"testdata/0.6.0"}
	losses := api.Losses{
		{Recovery: chain.Hash{1}, FirstHeight: 12, EmptyUntil: 20},
		{Recovery: chain.Hash{2}, FirstHeight: 40, EmptyUntil: 50},
	}

	payments, err := box.All()
	if err != nil || len(payments) != 1 {
		t.Fatalf("got %+v, %v; want one entry", payments, err)
	}
	if e := payments[0]; !e.Repeated || e.Height != 21 || !slices.Equal(e.Losses, losses[:1]) {
		t.Errorf("got %+v, want a payment that was repeated in block 21, after the first loss", e)
	}

	used, err := box.Tickets()
	if err != nil || len(used) != 1 {
		t.Fatalf("got %+v, %v; want one ticket", used, err)
	}
	if ticket := used[0]; ticket.Height != 51 || !slices.Equal(ticket.Losses, losses) {
		t.Errorf("got %+v, want a ticket that was used in block 51, after both losses", ticket)
	}

	note := box.LossNote(used[0].Genesis)
	if !slices.Equal(note.Warned, losses) || !slices.Equal(note.Cleared, losses[:1]) {
		t.Errorf("got %+v, want a warning of both losses, of which the first is cleared", note)
	}
}
