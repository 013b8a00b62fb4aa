package e2e

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	payments "github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/pkg/pause"
)

// payers are three accounts that pay one base unit for each name to a fourth. The last pays its own asset.
type payers struct {
	*network
	token   string
	trust   *tls.Config // nil if the API serves plain HTTP
	gateway string      // the URL of the last connection, which needs neither of them
	payee   chain.Address
	each    []*payer
	stop    func()

	mu     sync.Mutex
	final  int    // how many payments were reported as final
	height uint64 // of the last one
	times  paymentTimes
}

// paymentTimes describe the payments since [payers.resetTimes].
type paymentTimes struct {
	afterHeight  uint64        // the block of the last payment before them
	payments     int           // how many became final
	last         time.Time     // when the last one did
	longestPause time.Duration // in which none of any payer became final
	slowest      time.Duration // the longest call, with its retries, whatever its result
}

type payer struct {
	key   keys.PrivateKey
	asset string
	names int // how many it has begun to pay
}

// startPayers pays on a private network, with POS of funder. trust is nil unless its API has TLS.
func (n *network) startPayers(funder keys.PrivateKey, token string, trust *tls.Config) *payers {
	t := n.t
	t.Helper()
	payee, err := keys.Generate(nil)
	must(t, err)
	p := &payers{network: n, token: token, trust: trust, payee: payee.Public()}
	books := p.connect(n)

	for i := range 3 {
		key, err := keys.Generate(nil)
		must(t, err)
		funds := payments.Payment{To: key.Public(), Asset: api.AssetPOS, Amount: pos(t, "100")}
		_, err = books.Pay(t.Context(), funder, fmt.Sprint("funds-", i), funds, nil)
		must(t, err)
		p.each = append(p.each, &payer{key: key, asset: api.AssetPOS})
	}
	p.issue(p.each[2])

	ctx, cancel := context.WithCancel(t.Context())
	var working sync.WaitGroup
	for _, one := range p.each {
		working.Go(func() {
			for pause.For(ctx, paymentGap) {
				one.names++
				_ = p.pay(ctx, books, one, one.names) // repeatAll repeats every name
			}
		})
	}
	p.stop = func() {
		cancel()
		working.Wait()
	}
	t.Cleanup(p.stop)
	return p
}

func (n *network) apiAddress() string { return n.serviceAddress(n.name+"-api", 8050) }

// connect uses a gateway that adds the token: Connect reads one only from the environment, which parallel tests share.
func (p *payers) connect(n *network) (books *payments.Network) {
	target := &url.URL{Scheme: "http", Host: n.apiAddress()}
	if p.trust != nil {
		target.Scheme = "https"
	}
	transport := &http.Transport{TLSClientConfig: p.trust}
	p.t.Cleanup(transport.CloseIdleConnections)

	gateway := httptest.NewServer(&httputil.ReverseProxy{
		Transport: transport,
		Rewrite: func(r *httputil.ProxyRequest) {
			r.SetURL(target)
			r.Out.Header.Set("Authorization", "Bearer "+p.token)
		},
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, err error) {
			http.Error(w, err.Error(), http.StatusBadGateway)
		},
	})
	p.t.Cleanup(gateway.Close)
	p.gateway = gateway.URL

	eventually(p.t, "the API accepts the payers' token", func(ctx context.Context) (err error) {
		books, err = payments.Connect(ctx, gateway.URL)
		return err
	})
	p.t.Cleanup(books.Close)
	return books
}

func (p *payers) issue(issuer *payer) {
	dir := p.t.TempDir()
	must(p.t, keys.SavePrivateFile(filepath.Join(dir, "issuer.pem"), issuer.key))
	const issue = "posnet tx issue EURB --key-file issuer.pem --outbox outbox --wait --node %s -o json"
	p.typed(dir, fmt.Sprintf(issue+" > issued.json", p.gateway))
	out, err := os.ReadFile(filepath.Join(dir, "issued.json"))
	must(p.t, err)

	var issued struct{ Asset string }
	must(p.t, json.Unmarshal(out, &issued))
	issuer.asset = issued.Asset
}

func (p *payers) pay(ctx context.Context, books *payments.Network, one *payer, number int) error {
	payment := payments.Payment{To: p.payee, Amount: 1, Asset: one.asset}
	began := time.Now()
	receipt, err := books.Pay(ctx, one.key, fmt.Sprint("invoice-", number), payment, nil)

	p.mu.Lock()
	defer p.mu.Unlock()
	now := time.Now()
	p.times.slowest = max(p.times.slowest, now.Sub(began))
	if err != nil {
		return err
	}

	p.final++
	p.height = max(p.height, receipt.Height)
	p.times.payments++
	p.times.longestPause = max(p.times.longestPause, now.Sub(p.times.last))
	p.times.last = now
	return nil
}

func (p *payers) resetTimes() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.times = paymentTimes{afterHeight: p.height, last: time.Now()}
}

func (p *payers) progress() (final int, height uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.final, p.height
}

// highest is the last block in which a payment was reported as final.
func (p *payers) highest() uint64 {
	_, height := p.progress()
	return height
}

func (p *payers) awaitMore(more int) {
	p.t.Helper()
	before, _ := p.progress()
	eventually(p.t, fmt.Sprintf("%d more payments are final", more), func(context.Context) error {
		if now, _ := p.progress(); now < before+more {
			return fmt.Errorf("only %d", now-before)
		}
		return nil
	})
}

// repeatAll pays every name again on a restored network, and checks that the payee has one unit for each. It
// returns the number of names.
func (p *payers) repeatAll(restored *network) (names int) {
	t := p.t
	t.Helper()
	books := p.connect(restored)
	want := map[string]int{}
	var repeating sync.WaitGroup
	for i, one := range p.each {
		want[one.asset] += one.names
		names += one.names
		repeat := func(t *testing.T) {
			for number := range one.names {
				eventually(t, "a repeated payment is final", func(ctx context.Context) error {
					return p.pay(ctx, books, one, number+1)
				})
			}
		}
		repeating.Go(func() { t.Run(fmt.Sprintf("payer %d repeats its names", i), repeat) })
	}
	repeating.Wait()

	query := api.BalanceQuery{Accounts: []chain.Address{p.payee}, Assets: []string{api.AllAssets}}
	page, err := books.RetryingNode().Balances(t.Context(), query)
	must(t, err)
	got := map[string]int{}
	for _, balance := range page.Balances {
		got[balance.Asset] = int(balance.Amount)
	}
	if !maps.Equal(got, want) {
		t.Errorf("the payee has %v, want %v", got, want)
	}
	t.Logf("the names have paid %v", got)
	return names
}
