package chainclient_test

import (
	"encoding/hex"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/node/chain"
)

func TestAPeerIDIsThatOfLibp2p(t *testing.T) {
	t.Parallel()
	const want = "12D3KooWBtg3aaRMjxwedh83aGiUkwSxDwUZkzuJcfaqUmo7R3pq"
	key, err := hex.DecodeString("1ed1e8fae2c4a144b8be8fd4b47bf3d3b34b871c3cacf6010f0e42d474fce27e")
	if err != nil {
		t.Fatal(err)
	}
	if got := chainclient.PeerID(chain.PublicKey(key)); got != want {
		t.Errorf("the peer id is %s, want %s", got, want)
	}
}

func TestEveryRequestAboutTheChainHasTheToken(t *testing.T) {
	t.Parallel()
	const token = "0123456789abcdef"
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if got := r.Header.Get("Authorization"); got != "Bearer "+token {
			t.Errorf("%s is requested with the authorization %q", r.URL.Path, got)
		}
		http.NotFound(w, r)
	}))
	defer node.Close()
	c, ctx, host := chainclient.New(time.Minute), t.Context(), strings.TrimPrefix(node.URL, "http://")
	defer c.CloseIdle()

	_, _ = c.Status(ctx, host, token)
	_, _ = c.Validators(ctx, host, token)
	_, _ = c.Peers(ctx, host, token)
	_, _ = c.BlockHash(ctx, host, token, 1)
	_, _ = c.HasTransactions(ctx, host, token, 0, 1)
	_, _ = c.Genesis(ctx, host, token, chain.Hash{1})
	_, _ = c.Params(ctx, host, token)
	_, _ = c.Account(ctx, host, token, chain.Address{1})
	_ = c.Submit(ctx, host, token, []byte{1})
}
