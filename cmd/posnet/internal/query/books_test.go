package query_test

import (
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/cmd/posnet/internal/commands"
	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/golden"
	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/hack/testing/proxytest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

func checkGolden(t *testing.T, name, got string) {
	t.Helper()
	golden.Check(t, filepath.Join("testdata", name), got)
}

// books is a chain that is the same in every run. From January to March 2026, a customer and the validator have every
// kind of entry, and transactions without any.
type books struct {
	t                   *testing.T
	solo                *httpapitest.Solo
	node                string
	customer, validator string // addresses
	nonces              map[chain.Address]uint64
}

func newBooks(t *testing.T) *books {
	t.Helper()
	const pos = chain.UnitsPerPOS
	solo, node, _ := clitest.Served(t, func(g *chain.Genesis) {
		g.Params.MinFee = 0
		g.Params.BlockReward = pos
		g.Params.EvidenceMaxAge = 4
		g.Params.Staking.Unbonding = 4000
	})
	customer, validator := chain.Address(solo.Faucet.Public()), chain.Address(solo.Validator.Public())
	b := &books{
		t: t, solo: solo, node: node,
		customer: customer.String(), validator: validator.String(), nonces: map[chain.Address]uint64{},
	}
	adjust := func(most, target, fee uint64) chain.Tx {
		return chain.Tx{
			Kind: chain.TxAdjust, To: validator, Amount: most, Fee: fee, Payload: chain.TargetPayload(target), ValidUntil: 100,
		}
	}

	b.send(solo.Faucet, chain.Tx{Kind: chain.TxTransfer, To: validator, Amount: 1_500_000, Fee: 1000, Memo: []byte("order 7")})
	b.send(solo.Faucet, chain.Tx{Kind: chain.TxTransfer, To: customer, Amount: pos, Fee: 1000, Memo: []byte("to myself")})
	b.send(solo.Faucet, chain.Tx{Kind: chain.TxStake, To: validator, Amount: 20 * pos, Fee: 1000, Memo: []byte("=1+1")})
	b.forge(time.Second, 2)
	b.send(solo.Validator, chain.Tx{Kind: chain.TxTransfer, To: validator, Amount: pos}) // it has no entry
	b.forge(time.Second, 2)
	b.send(solo.Validator, chain.Tx{Kind: chain.TxTransfer, To: customer, Amount: 2 * pos, Memo: []byte("\xff")})
	b.forge(31*24*time.Hour, 1)

	b.send(solo.Faucet, adjust(10*pos, 24*pos, 1000)) // a part is refunded
	b.forge(time.Second, 1)
	b.send(solo.Faucet, adjust(0, 19*pos, 0))
	b.send(solo.Faucet, adjust(0, 12*pos, 1000))
	b.send(solo.Validator, adjust(0, 22*pos, 0))
	b.forge(time.Second, 10)
	b.forge(28*24*time.Hour, 1)
	return b
}

func (b *books) send(from keys.PrivateKey, tx chain.Tx) {
	b.t.Helper()
	b.nonces[from.Public()]++
	tx.Nonce = b.nonces[from.Public()]
	if _, err := b.solo.Submit(b.t.Context(), b.solo.Sign(from, tx)); err != nil {
		b.t.Fatal(err)
	}
}

// forge adds blocks, each some time after the one before.
func (b *books) forge(after time.Duration, blocks int) {
	b.solo.Pace = uint64(after.Milliseconds())
	for range blocks {
		b.solo.Forge()
	}
}

func (b *books) query(args ...string) string {
	b.t.Helper()
	return clitest.Must(b.t, commands.New(), append([]string{"query", "--node", b.node}, args...)...)
}

func (b *books) refused(says string, args ...string) {
	b.t.Helper()
	clitest.Refused(b.t, commands.New(), says, append([]string{"query", "--node", b.node}, args...)...)
}

// behind returns the same books, read through a proxy that may change each request.
func (b *books) behind(change func(*http.Request)) *books {
	b.t.Helper()
	proxied := *b
	proxied.node = proxytest.Start(b.t, b.node, func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
		change(r)
		forward.ServeHTTP(w, r)
	})
	return &proxied
}

// withoutEntries makes a node answer as if it lacked the routes of entries and balances.
func withoutEntries(r *http.Request) {
	if strings.HasSuffix(r.URL.Path, "/entries") || strings.HasSuffix(r.URL.Path, "/balances") {
		r.URL.Path += "-unknown"
	}
}

// pageSizes returns the books with normal pages and, unless the tests are short, with small ones.
func (b *books) pageSizes() []*books {
	if testing.Short() {
		return []*books{b}
	}
	return []*books{b, b.behind(smallPages)}
}

// smallPages ends each page after one transaction.
func smallPages(r *http.Request) {
	if q := r.URL.Query(); q.Has("limit") {
		q.Set("limit", "1")
		r.URL.RawQuery = q.Encode()
	}
}
