package client

import (
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

func TestATransactionInFlightIsPendingUntilItExpires(t *testing.T) {
	t.Parallel()
	const name, lastHeight = "order-1", 10
	var net Network
	ticket, _ := chain.TicketFor(net.genesis, name)
	net.inFlight.add(ticketOf{ticket: ticket}, &chain.Tx{Kind: chain.TxTransfer, Nonce: ticket, ValidUntil: lastHeight})
	unused := shownTickets{tickets: map[uint64]*api.Ticket{ticket: {Status: api.TicketUnused}}}

	for height, want := range map[uint64]Status{lastHeight - 1: StatusPending, lastHeight: StatusUnused} {
		state, _, err := net.readState(t.Context(), &api.Account{Height: height}, name, unused)
		if err != nil || state.Status != want {
			t.Errorf("after block %d: got %+v and error %v, want %s", height, state, err, want)
		}
	}
}
