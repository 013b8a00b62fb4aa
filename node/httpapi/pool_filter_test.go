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
