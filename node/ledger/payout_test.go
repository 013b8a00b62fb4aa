package ledger

import (
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger/reference"
)

// explain finds every balance again from those before a block, its transactions and its payouts.
func (h *history) explain(before *reference.Ledger, b *chain.Block, out *Outcome) {
	want := map[chain.Address]reference.Int{}
	for who, account := range before.Accounts {
		want[who] = account.Balance
	}
	for _, tx := range out.Txs {
		t := &tx.Tx
		want[t.From] = want[t.From].Minus(reference.N(t.Cost()))
		if t.Kind == chain.TxTransfer {
			want[t.To] = want[t.To].Plus(reference.N(t.Amount))
		}
		for _, p := range t.Payments() {
			if t.Kind == chain.TxDeal && p.Asset == chain.POS {
				want[p.From] = want[p.From].Minus(reference.N(p.Amount))
				want[p.To] = want[p.To].Plus(reference.N(p.Amount))
			}
		}
	}
	for _, p := range out.Payouts.Stake {
		want[p.To] = want[p.To].Plus(reference.N(p.Amount))
		if p.Kind != PayoutReturned && out.Txs[p.Tx].Tx.From != p.To {
			h.Fatalf("block %d: %+v is said to be of another's transaction", b.Header.Height, p)
		}
	}
	want[b.Header.Forger] = want[b.Header.Forger].Plus(reference.N(out.Payouts.Forged))
	for who, account := range h.reference.Accounts {
		if got := account.Balance; got.String() != want[who].String() {
			h.Fatalf("block %d: %s has %s, and its transactions and payouts explain %s", b.Header.Height, who, got, want[who])
		}
	}
}

// SumEntries returns the sum of each account's entries in a block. entries_test.go sets it.
var SumEntries func(*chain.Block, *Payouts) (map[reference.Holder]int64, error)

// addUp checks that each account's entries in a block sum to the change of its balance. If they do in every block,
// they do between any two heights.
func (h *history) addUp(before *reference.Ledger, b *chain.Block, out *Outcome) {
	sums, err := SumEntries(b, &out.Payouts)
	if err != nil {
		h.Fatalf("block %d: %v", b.Header.Height, err)
	}

	old := balances(before)
	for who, balance := range balances(h.reference) {
		if change := balance - old[who]; sums[who] != change {
			h.Fatalf("block %d: the balance %v changes by %d, and its entries sum to %d", b.Header.Height, who, change, sums[who])
		}
		delete(sums, who)
	}
	if len(sums) > 0 {
		h.Fatalf("block %d has entries of balances that do not exist: %v", b.Header.Height, sums)
	}
}

// balances lists all that have a record. An issuer's is minus the outstanding amount.
func balances(b *reference.Ledger) map[reference.Holder]int64 {
	all := map[reference.Holder]int64{}
	for who, account := range b.Accounts {
		all[reference.Holder{Account: who}] = int64(account.Balance.Uint64())
	}
	for who, holding := range b.Holdings {
		all[who] = int64(holding.Amount.Uint64())
		if b.Assets[who.Asset].Issuer == who.Account {
			all[who] = -all[who]
		}
	}
	return all
}
