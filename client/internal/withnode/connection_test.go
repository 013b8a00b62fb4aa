package withnode_test

import (
	"encoding/pem"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/client"
	_ "github.com/posnet/posnet/hack/testing/cleanenv"
	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	nodes "github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/pkg/files/tokenfile"
)

// mounted is a private node with TLS, and its connection directory.
type mounted struct {
	t      *testing.T
	solo   *httpapitest.Solo
	tokens *httpapi.Tokens
	dir    string
}

func mount(t *testing.T) *mounted {
	m := &mounted{t: t, solo: newChain(t), tokens: httpapitest.Tokens("first"), dir: t.TempDir()}
	server, err := httpapi.New(eager{m.solo}, httpapi.Options{PrivateChain: true, Tokens: m.tokens})
	expectError(t, err, nil)
	web := httptest.NewTLSServer(server.Handler())
	t.Cleanup(web.Close)

	m.write("url", web.URL)
	m.write("token", "first")
	m.write("genesis-hash", m.solo.GenesisHash().String())
	m.write("ca.crt", string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: web.Certificate().Raw})))
	return m
}

func (m *mounted) write(name, text string) {
	expectError(m.t, os.WriteFile(filepath.Join(m.dir, name), []byte(text+"\n"), 0o600), nil)
}

func TestAProgramWithOnlyAConnectionDirectoryPaysThroughARotation(t *testing.T) { // not parallel: it sets variables
	m := mount(t)
	t.Setenv("POSNET_NODE", "")
	t.Setenv("POSNET_CONNECTION_DIR", m.dir)
	net, err := client.Connect(t.Context())
	expectError(t, err, nil)
	defer net.Close()

	box := client.DirOutbox(t.TempDir())
	for _, token := range []string{"second", "third"} {
		m.tokens.Set(tokenfile.Token{Secret: token})
		m.write("token", token)
		_, err := net.Pay(t.Context(), m.solo.Faucet, token, client.Payment{To: m.solo.Spare, Asset: "POS", Amount: 5}, box)
		expectError(t, err, nil)
	}
	if got := balance(t, m.solo, m.solo.Spare); got != 10 {
		t.Errorf("two payments of 5 have paid %d", got)
	}
}

func TestTheDirectoryNamesTheChainUnlessTheProgramDoes(t *testing.T) {
	t.Parallel()
	m := mount(t)
	m.write("genesis-hash", chain.Hash{1}.String())

	opts := client.Options{ConnectionDir: m.dir}
	if _, err := client.ConnectWith(t.Context(), opts); err == nil || !strings.Contains(err.Error(), m.dir) {
		t.Errorf("with the hash of another chain: got %v", err)
	}

	opts.Genesis = m.solo.GenesisHash()
	net, err := client.ConnectWith(t.Context(), opts)
	expectError(t, err, nil)
	net.Close()
}

func TestAnHTTPClientOfTheCallerKeepsItsOwnAuthorities(t *testing.T) {
	t.Parallel()
	node, err := nodes.Options{ConnectionDir: mount(t).dir, HTTP: &http.Client{Transport: &http.Transport{}}}.NewFailover()
	expectError(t, err, nil)
	defer node.Close()

	if err := node.Ping(t.Context()); err == nil || !strings.Contains(err.Error(), "certificate") {
		t.Errorf("got %v", err)
	}
}
