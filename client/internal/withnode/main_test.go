package withnode_test

import (
	"context"
	"fmt"
	"os"
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/connection"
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

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func TestMain(m *testing.M) {
	code, err := run(m)
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		code = 1
	}
	os.Exit(code)
}

// run runs the tests in an empty directory, so that a relative path leaves no file in the repository.
func run(m *testing.M) (int, error) {
	dir, err := os.MkdirTemp("", "posnet-client-")
	if err != nil {
		return 0, err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	if err := os.Chdir(dir); err != nil {
		return 0, err
	}
	if err := os.Setenv(connection.FirstTimeoutVariable, "60000"); err != nil { // no node is late on a busy machine
		return 0, err
	}
	return m.Run(), nil
}
