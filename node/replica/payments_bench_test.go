package replica

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/settlement"
	"github.com/posnet/posnet/node/store"
)

// BenchmarkPayments takes batches of one account's payments from their admission to their commit and their index entries, at
// a single validator: plain transfers, and named payments of an asset as the clients send them.
//
//	go test ./node/replica -run '^$' -bench Payments -benchtime 20x
func BenchmarkPayments(b *testing.B) {
	const batch = 1000
	for _, shape := range []struct {
		name string
		pay  func(*company, chain.Address) []byte
	}{{"transfer", (*company).transfer}, {"named", (*company).named}} {
		b.Run(shape.name, func(b *testing.B) {
			c := newCompany(b)
			rnd := rand.New(rand.NewPCG(1, 2))
			batches := make([][][]byte, b.N+1)
			for i := range batches {
				for n := range batch {
					if i > 0 { // the first gives each payee a record
						n = rnd.IntN(batch)
					}
					batches[i] = append(batches[i], shape.pay(c, c.payees[n].Public()))
				}
			}
			c.settle(batches[0]...)

			b.ReportAllocs()
			b.ResetTimer()
			for _, txs := range batches[1:] {
				c.settle(txs...)
			}
			b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N)/batch, "ns/tx")
		})
	}
}

// company is an account that holds an asset, on a chain of the newest version.
type company struct {
	b      *testing.B
	r      *Replica
	key    keys.PrivateKey
	payees []keys.PrivateKey
	asset  chain.AssetID
	sent   uint64
}

func newCompany(b *testing.B) *company {
	r, crowd, _ := benched(b, 1002)
	c := &company{b: b, r: r, key: crowd[0], payees: crowd[2:]}
	r.cfg.Upgrade = func() Upgrade { return Upgrade{Version: min(r.tip.version+1, chain.HeaderVersion), Height: 1} }
	r.cfg.Observer.Decided = c.index

	bank := crowd[1]
	sign := func(tx chain.Tx) []byte {
		tx.From, tx.Fee, tx.ValidUntil = bank.Public(), r.tip.params.MinFee, c.inAnHour()
		return chain.SignTx(r.genesis, &tx, bank.Sign)
	}
	c.settle(sign(chain.Tx{Kind: chain.TxTransfer, Nonce: 1, To: c.key.Public(), Amount: 1}))
	euro := chain.Issue{Name: "EURB", Decimals: 2, Limit: 1 << 50, Control: chain.ControlFreeze}
	c.settle(sign(chain.Tx{Kind: chain.TxIssue, Nonce: 2, Payload: chain.IssuePayload(euro)}))
	c.asset = chain.AssetAt(r.tip.height, 0)
	mint := []chain.Part{{From: bank.Public(), To: c.key.Public(), Asset: c.asset, Amount: 1 << 40}}
	c.settle(sign(chain.Tx{Kind: chain.TxDeal, Nonce: 3, Payload: chain.DealPayload(mint)}))
	return c
}

func (c *company) inAnHour() uint64 { return c.r.cfg.Genesis.Time + 3_600_000 }

func (c *company) transfer(to chain.Address) []byte {
	c.sent++
	tx := chain.Tx{
		Kind: chain.TxTransfer, From: c.key.Public(), Nonce: c.sent, To: to, Amount: 100,
		Fee: c.r.tip.params.MinFee, ValidUntil: c.inAnHour(),
	}
	return chain.SignTx(c.r.genesis, &tx, c.key.Sign)
}

func (c *company) named(to chain.Address) []byte {
	c.sent++
	name, from := fmt.Sprint("invoice-", c.sent), chain.Address(c.key.Public())
	tx := chain.Tx{
		Kind: chain.TxDeal, From: from, Fee: 2 * c.r.tip.params.MinFee, ValidUntil: c.inAnHour(), Memo: []byte(name),
		Payload: chain.DealPayload([]chain.Part{{From: from, To: to, Asset: c.asset, Amount: 100}}),
	}
	settlement.NameOf(c.r.genesis, name).SetSingle(&tx, nil)
	approval := chain.Approve(c.r.genesis, tx.ID(), chain.Signer{Account: from, Key: from}, c.key.Sign)
	return chain.Encode(&chain.SignedTx{Tx: tx, Approvals: []chain.Approval{approval}})
}

// settle submits transactions, and returns when all are final.
func (c *company) settle(txs ...[]byte) {
	for _, result := range c.r.pool.AddOwn(txs) {
		c.must(result.Err)
	}
	for ticks := 0; c.r.pool.Executable() > 0; ticks++ {
		c.r.Tick()
		c.must(c.r.Err())
		if ticks > len(txs) {
			c.b.Fatal("the transactions do not become final")
		}
	}
}

func (c *company) index(final FinalBlock) {
	entries, err := c.r.cfg.Store.AccountTxsOf(final.Block)
	c.must(err)
	c.must(c.r.cfg.Store.AddAccountTxs(store.SortedPlaces(entries), final.Block.Header.Height))
}

func (c *company) must(err error) {
	if err != nil {
		c.b.Fatal(err)
	}
}
