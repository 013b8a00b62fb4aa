package ledger

import (
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/stake"
)

// BenchmarkApply executes blocks of transfers between random accounts of a state of 10,000 in memory: of transfers that the pool
// has read and verified before, and of ones that nobody has seen. The last metric is the time of one transfer.
func BenchmarkApply(b *testing.B) {
	const accounts = 10_000
	crowd := make([]keys.PrivateKey, accounts)
	for i := range crowd {
		var seed [32]byte
		binary.BigEndian.PutUint64(seed[1:], uint64(i))
		crowd[i] = keys.FromSeed(seed)
	}
	w := newWorld(b, func(g *chain.Genesis) {
		for _, k := range crowd {
			g.Accounts = append(g.Accounts, chain.GenesisAccount{Address: k.Public(), Balance: 1000 * pos})
		}
		g.Sort()
	})
	rnd := rand.New(rand.NewPCG(1, 2))
	for _, n := range []int{1, 1000, 5000} {
		var txs [][]byte
		opened := map[string]*chain.SignedTx{}
		nonces := map[int]uint64{}
		for len(txs) < n {
			from, to := rnd.IntN(accounts), rnd.IntN(accounts)
			if from == to {
				continue
			}
			nonces[from]++
			tx := chain.Tx{Kind: chain.TxTransfer, From: crowd[from].Public(), Nonce: nonces[from], To: crowd[to].Public(), Amount: 1, Fee: w.genesis.Params.MinFee}
			signed := &chain.SignedTx{Tx: tx, Signature: crowd[from].Sign(chain.TxMessage(w.hash, &tx))}
			raw := chain.Encode(signed)
			txs, opened[string(raw)] = append(txs, raw), signed
		}
		for _, seen := range []bool{true, false} {
			b.Run(fmt.Sprintf("txs=%d/seen=%v", n, seen), func(b *testing.B) {
				in := w.input(txs...)
				if seen {
					in.Decoded = func(raw []byte) (Admitted, bool) {
						tx := opened[string(raw)]
						return Admitted{Tx: tx, ID: tx.Tx.ID()}, true
					}
				}
				b.ReportAllocs()
				for b.Loop() {
					if _, err := w.apply(in); err != nil {
						b.Fatal(err)
					}
				}
				b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N)/float64(n), "ns/tx")
			})
		}
	}
}

// BenchmarkVote is what a vote on the parameters costs in a block and when it is tried, with 100 validators and the sets of ten
// blocks that have changed them.
func BenchmarkVote(b *testing.B) {
	const members, votes = 100, 100
	w := newWorld(b, func(g *chain.Genesis) {
		g.Params, g.Accounts, g.Validators, g.Bonds = chain.DefaultParams(), nil, nil, nil
		for i := range members {
			p := newPerson(byte(i))
			g.Accounts = append(g.Accounts, chain.GenesisAccount{Address: p.address(), Balance: 1000 * pos})
			g.Validators = append(g.Validators, chain.GenesisValidator{Address: p.address(), Keys: p.keys()})
			g.Bonds = append(g.Bonds, chain.GenesisBond{Staker: p.address(), Validator: p.address(), Amount: 10 * pos})
		}
		g.Sort()
	})
	p := newPerson(0)
	for range 10 {
		w.block(b, w.stake(p, p, 10))
	}
	var txs [][]byte
	for i := range uint64(votes) {
		wanted := w.last.Params
		wanted.MinFee += i + 1
		txs = append(txs, w.sign(p, chain.Tx{
			Kind: chain.TxDecide, Nonce: w.account(p.address()).Nonce + 1 + i, Fee: w.last.Params.MinFee, ValidUntil: late,
			Payload: chain.ParamsPayload(&w.last.Params, &wanted),
		}))
	}
	b.Run("block", func(b *testing.B) {
		in := w.input(txs...)
		in.Sets = &stake.SetCache{}
		for b.Loop() {
			if _, err := w.apply(in); err != nil {
				b.Fatal(err)
			}
		}
		b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N)/votes, "ns/vote")
	})
	b.Run("try", func(b *testing.B) {
		signed, err := chain.DecodeTx(txs[0])
		if err != nil {
			b.Fatal(err)
		}
		trials := new(DryRunner)
		for b.Loop() {
			if err := trials.Try(w, w.hash, &signed.Tx); err != nil {
				b.Fatal(err)
			}
		}
	})
}
