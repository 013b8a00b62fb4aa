package httpapi_test

import (
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
)

func TestThePagesOfOneSenderSkipTheRestOfThePool(t *testing.T) {
	t.Parallel()
	w := newWorld(t, httpapi.Options{})
	for nonce := uint64(1); nonce <= 30; nonce++ {
		raws := [][]byte{w.Transfer(nonce, 1)}
		if nonce%10 == 0 {
			raws = append(raws, w.Sign(w.Validator, chain.Tx{Kind: chain.TxTransfer, Nonce: nonce / 10, To: w.Spare, Amount: 1, Fee: 1000}))
		}
		for _, raw := range raws {
			if _, err := w.Submit(t.Context(), raw); err != nil {
				t.Fatal(err)
			}
		}
	}

	c := w.client()
	first, err := c.PoolOf(t.Context(), w.Validator.Public(), "", 2)
	if err != nil || len(first.Transactions) != 2 || first.Next == nil || first.Total != 33 {
		t.Fatalf("got %+v, %v; want 2 transactions of 33, and a next page", first, err)
	}
	last, err := c.PoolOf(t.Context(), w.Validator.Public(), *first.Next, 2)
	if err != nil || len(last.Transactions) != 1 || last.Transactions[0].Nonce != 3 || last.Next != nil {
		t.Errorf("got %+v, %v; want only the third transaction", last, err)
	}
	w.get("/transaction/transaction_pool?from=pos1x").fails(api.CodeBadParameter)
}

func TestTheTicketsAndNoncesOfOneSenderAreListedInTheirOrderOfArrival(t *testing.T) {
	t.Parallel()
	w := newVersion3World(t)
	raws := [][]byte{w.withTicket(7), w.Transfer(2, 1), w.withTicket(3), w.Transfer(1, 1)}
	w.SubmitAll(t.Context(), raws)

	c, cursor := w.client(), new(string)
	for i, raw := range raws {
		page, err := c.PoolOf(t.Context(), w.Faucet.Public(), *cursor, 1)
		if err != nil || len(page.Transactions) != 1 || page.Transactions[0].Id.String() != idOf(raw) {
			t.Fatalf("page %d: got %+v, %v; want %s", i, page, err, idOf(raw))
		}
		if cursor = page.Next; (cursor == nil) != (i == len(raws)-1) {
			t.Fatalf("page %d of %d has the next page %v", i, len(raws), cursor)
		}
	}
}
