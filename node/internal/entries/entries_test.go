package entries_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"path/filepath"
	"testing"

	"github.com/posnet/posnet/hack/testing/golden"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/internal/entries"
	"github.com/posnet/posnet/node/ledger"
)

var alice, bob, validator, forger = chain.Address{1}, chain.Address{2}, chain.Address{3}, chain.Address{4}

// block makes block 812 of transactions by alice. Entries do not depend on signatures.
func block(txs ...chain.Tx) *chain.Block {
	b := &chain.Block{Header: chain.Header{
		Genesis: chain.Hash{0xc1, 0x57, 0x18, 0x54, 0xff}, Height: 812, Time: 1_772_366_400_250, Forger: forger,
	}}
	for i, tx := range txs {
		tx.From = alice
		tx.Nonce = uint64(i + 1)
		tx.ValidUntil = 1000
		b.Txs = append(b.Txs, chain.Encode(&chain.SignedTx{Tx: tx}))
	}
	return b
}

func transfer(to chain.Address, amount, fee uint64, memo string) chain.Tx {
	return chain.Tx{Kind: chain.TxTransfer, To: to, Amount: amount, Fee: fee, Memo: []byte(memo)}
}

func adjust(most, target uint64) chain.Tx {
	return chain.Tx{Kind: chain.TxAdjust, To: validator, Amount: most, Fee: 10, Payload: chain.TargetPayload(target)}
}

func payout(kind ledger.PayoutKind, tx uint64, to chain.Address, amount uint64) ledger.Payout {
	return ledger.Payout{Kind: kind, Tx: tx, To: to, Validator: validator, Amount: amount}
}

// Other systems store entries by their ids. A line that changes in a golden file is a break of compatibility.
func TestEntriesAreThoseOfTheGoldenFiles(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		block *chain.Block
		paid  ledger.Payouts
	}{
		"transfers": {
			block(
				transfer(bob, 1_500_000, 10, "order 1042"),
				transfer(bob, chain.MaxSupply, 0, "no fee"),
				transfer(alice, 7, 10, "to oneself"),
				transfer(alice, 7, 0, "to oneself, no fee"),
				transfer(bob, 1, 0, "=1+1\x00\n"),
				transfer(bob, 1, 0, "\xff\xfe"),
			),
			ledger.Payouts{Forged: 20},
		},
		"stake": {
			block(
				chain.Tx{Kind: chain.TxStake, To: validator, Amount: 500, Fee: 10, Memo: []byte("savings")},
				adjust(300, 600),
				adjust(300, 600),
				adjust(0, 0),
			),
			ledger.Payouts{Forged: 4, Stake: []ledger.Payout{
				payout(ledger.PayoutReturned, 0, bob, 95),
				payout(ledger.PayoutReturned, 0, alice, 40),
				payout(ledger.PayoutEarned, 0, alice, 3),
				payout(ledger.PayoutEarned, 1, alice, 2),
				payout(ledger.PayoutRefunded, 1, alice, 200),
				payout(ledger.PayoutRefunded, 2, alice, 300),
			}},
		},
		"fees": {
			block(
				chain.Tx{Kind: chain.TxRegister, To: alice, Fee: 10, Payload: chain.Encode(&chain.Registration{})},
				chain.Tx{Kind: chain.TxEnter, To: alice},
				chain.Tx{Kind: chain.TxDecide, To: validator, Fee: 10, Payload: chain.BarredPayload(true)},
			),
			ledger.Payouts{},
		},
		"deals":  {deals(), ledger.Payouts{Forged: 1030}},
		"issuer": {issuer(), ledger.Payouts{}},
		"reward": {block(), ledger.Payouts{Forged: 1_000_000}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			all, err := entriesOf(c.block, &c.paid, nameOf)
			if err != nil {
				t.Fatal(err)
			}
			var got bytes.Buffer
			for _, entry := range all {
				if err := json.NewEncoder(&got).Encode(entry); err != nil {
					t.Fatal(err)
				}
			}

			golden.Check(t, filepath.Join("testdata", name+".golden"), got.Bytes())
		})
	}
}

func TestPayoutsThatDoNotFitTheBlockAreAnError(t *testing.T) {
	t.Parallel()
	for name, wrong := range map[string]ledger.Payout{
		"of a transaction that the block lacks": payout(ledger.PayoutEarned, 1, alice, 1),
		"to another account than the sender":    payout(ledger.PayoutEarned, 0, bob, 1),
		"of an unknown kind":                    payout(99, 0, alice, 1),
	} {
		_, err := entriesOf(block(adjust(0, 0)), &ledger.Payouts{Stake: []ledger.Payout{wrong}}, nil)
		if !errors.Is(err, entries.ErrMismatch) {
			t.Errorf("a payout %s: got %v, want %v", name, err, entries.ErrMismatch)
		}
	}
}

func TestATransactionThatCannotBeReadIsAnError(t *testing.T) {
	t.Parallel()
	b := block(transfer(bob, 1, 0, ""))
	b.Txs[0] = b.Txs[0][1:]

	if all, err := entriesOf(b, &ledger.Payouts{}, nil); err == nil {
		t.Errorf("got %v, want an error", all)
	}
}

// entriesOf returns the entries of all positions of a block.
func entriesOf(b *chain.Block, paid *ledger.Payouts, names entries.Names) (all []api.Entry, err error) {
	for index := range len(b.Txs) + 1 {
		all, err = entries.Append(all, b, paid, index, names)
		if err != nil {
			return nil, err
		}
	}
	return all, nil
}
