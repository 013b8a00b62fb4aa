package store

import (
	"slices"
	"testing"

	"github.com/posnet/posnet/node/chain"
)

// The index reads transactions by hand. It must agree with the decoder, and hide the new kinds from the old lists.
func FuzzParties(f *testing.F) {
	from, to := chain.Address{1}, chain.Address{2}
	for _, tx := range []chain.Tx{
		{Kind: chain.TxTransfer, To: to, Amount: 1},
		{Kind: chain.TxDeal, Payload: chain.DealPayload([]chain.Part{{From: to, To: from, Asset: 1 << 16, Amount: 1}})},
		{Kind: chain.TxFreeze, To: to, Payload: chain.FreezePayload(1<<16, true)},
		{Kind: chain.TxTake, To: to, Payload: chain.TakePayload(1<<16, 1)},
	} {
		tx.From = from
		tx.ValidUntil = 1
		for _, tx.Nonce = range []uint64{1, chain.FirstTicket} {
			f.Add(chain.Encode(&chain.SignedTx{Tx: tx}))
			f.Add(chain.Encode(&chain.SignedTx{Tx: tx, Approvals: []chain.Approval{{Account: from, Key: to}}}))
		}
	}

	f.Fuzz(func(t *testing.T, raw []byte) {
		places, err := appendParties(nil, raw, TxLocation{})
		signed, malformed := chain.DecodeTx(raw)
		if malformed != nil {
			return
		}
		if err != nil {
			t.Fatal(err)
		}

		tx := &signed.Tx
		isOld, hasTicket := tx.Kind < chain.TxDeal, chain.IsTicket(tx.Nonce)
		expect := func(who chain.Address, d Direction, want bool) {
			if got := slices.Contains(places, AccountTxOf(&who, d, TxLocation{})); got != want {
				t.Errorf("a %s with nonce %d is in direction %v: %t, want %t", tx.Kind, tx.Nonce, d, got, want)
			}
		}
		expect(tx.From, Sent, isOld && !hasTicket)
		expect(tx.From, SentWithTicket, isOld && hasTicket)
		expect(tx.From, Dealt, !isOld && !hasTicket)
		for _, part := range tx.Payments() {
			expect(part.To, Received, isOld)
			expect(part.To, Got, !isOld)
			expect(part.From, Gave, !isOld)
		}
	})
}
