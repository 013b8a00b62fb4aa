package withnode_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/client"
)

func TestSetsAreFollowedFromGenesis(t *testing.T) {
	t.Parallel()
	const tip = 20
	ctx := t.Context()
	solo, direct := open(t)
	solo.ForgeWith([][]byte{
		solo.Sign(solo.Faucet, chain.Tx{Kind: chain.TxStake, Nonce: 1, To: solo.Spare, Amount: 5 * chain.UnitsPerPOS, Fee: 1000}),
	})
	solo.ForgeWith([][]byte{solo.Sign(httpapitest.Key(6), chain.Tx{Kind: chain.TxEnter, Nonce: 1, To: solo.Spare, ValidUntil: 100})})
	for solo.Tip() < tip {
		solo.Forge()
	}
	solo.Prune(10)

	g, _, err := direct.Genesis(ctx)
	require.NoError(t, err)
	b, err := direct.Block(ctx, "latest")
	require.NoError(t, err)
	server, err := httpapi.New(solo, httpapi.Options{})
	require.NoError(t, err)

	for name, c := range map[string]struct {
		height   uint64
		rewrite  []string // what a proxy replaces in paths, and with what
		requests int64    // 0: the set is refused
	}{
		"the last block":            {height: tip, requests: 1},
		"the height being decided":  {height: tip + 1, requests: 3},
		"a block that was pruned":   {height: 9, requests: 2},
		"a height without a set":    {height: tip + 2},
		"the proof of other blocks": {height: tip, rewrite: []string{"/20/", "/19/"}},
	} {
		var requests atomic.Int64
		web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			requests.Add(1)
			r.URL.Path = strings.NewReplacer(c.rewrite...).Replace(r.URL.Path)
			server.Handler().ServeHTTP(w, r)
		}))
		t.Cleanup(web.Close)
		node, err := client.New(web.URL, nil)
		require.NoError(t, err)
		t.Cleanup(node.Close)

		set, err := node.TrustedSet(ctx, g, c.height, b.Header.Set)
		switch {
		case (err != nil) != (c.requests == 0):
			t.Errorf("%s: %v", name, err)
		case err == nil && (set.Len() != 2 || requests.Load() != c.requests):
			t.Errorf("%s: %d validators after %d requests, want 2 after %d", name, set.Len(), requests.Load(), c.requests)
		case err == nil:
			require.NoError(t, client.CheckHeader(g.Hash(), set, tip, &b.Header, &b.Certificate))
		}
	}

	other := *g
	other.Time++
	if _, err := direct.TrustedSet(ctx, &other, tip, b.Header.Set); err == nil {
		t.Error("a chain was believed to follow from another genesis")
	}
}
