package doctor

import (
	"crypto/tls"
	"encoding/json"
	"net"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"github.com/posnet/posnet/hack/testing/tlstest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// upgradingListener takes plain connections until secure is set, and then those with TLS.
type upgradingListener struct {
	net.Listener
	config *tls.Config
	secure atomic.Bool
}

func (l *upgradingListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err == nil && l.secure.Load() {
		return tls.Server(conn, l.config), nil
	}
	return conn, err
}

func TestBlocksAreComparedWithASeedThatRequiresTLS(t *testing.T) {
	t.Parallel()
	pair := tlstest.New(t, tlstest.Options{}).Pair(t)
	listener := &upgradingListener{config: &tls.Config{Certificates: []tls.Certificate{*pair}}}
	seed := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.URL.Path == "/api/v1/node":
			_ = json.NewEncoder(w).Encode(api.Node{PeerID: "seed", Height: 5})
		case r.TLS == nil:
			listener.secure.Store(true)
			w.WriteHeader(http.StatusUpgradeRequired)
		default:
			_ = json.NewEncoder(w).Encode(api.BlockPage{Blocks: []api.BlockSummary{{Height: 5, Hash: chain.Hash{1, 5}}}})
		}
	}))
	listener.Listener = seed.Listener
	seed.Listener = listener
	seed.Start()
	t.Cleanup(seed.Close)

	m, cfg := newMachine(), newConfig(t)
	_, peerKey, _ := cfg.KeyFiles()
	cfg.APIPort = serveBranch(t, api.Node{PeerID: idOf(t, peerKey), Height: 9}, 1).Port
	cfg.PeerService = listener.Addr().String()
	expect(t, checkBlocks, m, cfg, OK, "the same as at 1 other node")
}
