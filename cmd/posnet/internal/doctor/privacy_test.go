package doctor

import (
	"encoding/json"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/posnet/posnet/node/httpapi/api"
)

func TestAnOpenNodeWithAPrivateSeedIsWarned(t *testing.T) {
	t.Parallel()
	cfg := newConfig(t)
	seed := serve(t, 0, &fakeNode{PeerID: "seed", Private: true})
	cfg.Peers = []string{seed.address()}
	expect(t, checkSeeds, newMachine(), cfg, Warning, "is private, and this node is not")

	cfg.PrivateChain = true
	expect(t, checkSeeds, newMachine(), cfg, OK, "found 1 other node")
}

func TestANewNodeThatIgnoresPrivatePeersIsReported(t *testing.T) {
	t.Parallel()
	cfg := newConfig(t)
	_, peer, _ := cfg.KeyFiles()
	serve(t, cfg.APIPort, &fakeNode{
		PeerID: idOf(t, peer), Reason: api.ReasonAwaitingChain, Warnings: []api.Warning{{Reason: api.WarningPeersArePrivate}},
	})
	expect(t, checkNode, newMachine(), cfg, Warning, "takes none from its private peers")
}

func TestAPeerThatIsNotPrivateIsReported(t *testing.T) {
	t.Parallel()
	cfg := newConfig(t)
	metrics(t, cfg, "posnet_peers_not_private 2\n")
	expect(t, checkNode, newMachine(), cfg, Warning, "anyone can copy the chain from 2 peers")
}

func TestANodeThatServesTLSIsFound(t *testing.T) {
	t.Parallel()
	cfg := newConfig(t)
	_, peer, _ := cfg.KeyFiles()
	self := api.Node{PeerID: idOf(t, peer), State: api.StateRunning, Height: 7}
	web := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_ = json.NewEncoder(w).Encode(self)
	}))
	defer web.Close()

	cfg.APIPort, cfg.API.TLSCert = web.Listener.Addr().(*net.TCPAddr).Port, "cert.pem"
	expect(t, checkNode, newMachine(), cfg, OK, "it runs, height 7")
}
