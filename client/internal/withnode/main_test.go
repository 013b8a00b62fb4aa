package withnode_test

import (
	"context"
	"fmt"
	"net/http/httptest"
	"os"
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/internal/connection"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/keys"
)

// eager is a chain that makes a block for every transaction.
type eager struct{ *httpapitest.Solo }

func (e eager) Chain() httpapi.Chain { return e }

func (e eager) Submit(ctx context.Context, raw []byte) (chain.Hash, error) {
	id, err := e.Solo.Submit(ctx, raw)
	if err == nil {
		e.Forge()
	}
	return id, err
}

// nodeURL is a chain of protocol version 3 for the examples, on which customer.pem has funds too.
var nodeURL string

// The example runs as it is read, so it finds a node and a key where a program would.
func TestMain(m *testing.M) {
	code, err := run(m)
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		code = 1
	}
	os.Exit(code)
}

func run(m *testing.M) (int, error) {
	dir, err := os.MkdirTemp("", "posnet-client-")
	if err != nil {
		return 0, err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	solo := httpapitest.New(&testing.T{})
	server, err := httpapi.New(eager{solo}, httpapi.Options{})
	if err != nil {
		return 0, err
	}
	web := httptest.NewServer(server.Handler())
	defer web.Close()
	if err := os.Chdir(dir); err != nil {
		return 0, err
	}
	if err := keys.SavePrivateFile("customer.pem", solo.Faucet); err != nil {
		return 0, err
	}
	if err := os.Setenv("POSNET_NODE", web.URL); err != nil {
		return 0, err
	}
	if err := os.Setenv(connection.FirstTimeoutVariable, "60000"); err != nil { // no node is late on a busy machine
		return 0, err
	}

	version3, err := httpapi.New(eager{httpapitest.NewVersion3(&testing.T{})}, httpapi.Options{})
	if err != nil {
		return 0, err
	}
	second := httptest.NewServer(version3.Handler())
	defer second.Close()
	nodeURL = second.URL
	return m.Run(), nil
}
