package replica

import (
	"bytes"
	"errors"
	"runtime/debug"
	"syscall"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/ledger/tree"
	"github.com/posnet/posnet/node/store"
)

func TestAFailedReadOfTheTipIsNotDamage(t *testing.T) {
	t.Parallel()
	// Only reads of data blocks fail: Pebble's own goroutines share the opening of a file.
	disk := errorfs.Wrap(vfs.NewMem(), errorfs.InjectorFunc(func(op errorfs.Op) error {
		stack := debug.Stack()
		if op.Kind == errorfs.OpFileReadAt && bytes.Contains(stack, []byte("loadTip(")) && bytes.Contains(stack, []byte("DataBlock(")) {
			return syscall.ENOMEM
		}
		return nil
	}))
	db, err := store.Open(disk, "db", store.Options{})
	if err != nil {
		t.Fatal(err)
	}
	_, delta, err := db.Tree().Apply(tree.NoVersion, 0, nil)
	state := []store.KV{{Key: ledger.SystemKey(), Value: chain.Encode(ledger.System{})}}
	err = errors.Join(err, db.Initialize(store.Genesis{Hash: chain.Hash{1}, State: state, Tree: delta}), db.Settle(t.Context()))
	if err != nil {
		t.Fatal(err)
	}

	r := &Replica{cfg: Config{Store: db}}
	if err := r.loadTip(); !errors.Is(err, syscall.ENOMEM) || errors.Is(err, store.ErrCorrupt) {
		t.Errorf("got %v, want only the error of the read", err)
	}
	if err := db.Close(); err != nil {
		t.Error(err)
	}
}
