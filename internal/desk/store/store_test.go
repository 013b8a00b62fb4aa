package store_test

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/internal/desk/store"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/chain"
)

// Crashes are tested in package desk, which knows what was acknowledged.

var must = require.NoError

// The fixture is a directory as the first release with a desk writes it. It must never change.
func TestAStoredDirectoryKeepsOpening(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	must(t, os.CopyFS(dir, os.DirFS("testdata")))
	chains, err := os.ReadDir(dir)
	must(t, err)
	var genesis chain.Hash
	must(t, genesis.UnmarshalText([]byte(chains[0].Name())))

	s, err := store.Open(vfs.Default, dir, genesis)
	must(t, err)
	ids, err := s.IDs()
	must(t, err)
	record, err := s.Load(ids[0])
	must(t, err)

	origin := record.Origin
	if origin.By != "clerk" || origin.Token == "" || origin.Bytes == 0 || len(origin.Notes) != 1 || len(record.Copies) != 2 {
		t.Errorf("got %+v", record)
	}
	if record.Rejected.By != "boss" || !origin.Time.Before(record.Rejected.Time) || !record.Rejected.Time.Before(record.Ended.Time) {
		t.Errorf("got the origin %+v, and the marks %+v and %+v", origin, record.Rejected, record.Ended)
	}
	for _, digest := range record.Copies {
		text, err := s.ReadCopy(record.ID, digest)
		must(t, err)
		if r, err := request.Parse(text); err != nil || r.ID() != record.ID || r.Genesis() != genesis {
			t.Errorf("the copy %s is not of the request: %v", digest, err)
		}
	}
}

func TestWhatIsNotARequestIsIgnored(t *testing.T) {
	t.Parallel()
	dir, genesis, id := t.TempDir(), chain.Hash{1}, chain.Hash{2}
	s, err := store.Open(vfs.Default, dir, genesis)
	must(t, err)
	for _, name := range []string{"lost+found", id.String()} {
		path := filepath.Join(dir, genesis.String(), name)
		must(t, os.Mkdir(path, 0o700))
		must(t, os.WriteFile(filepath.Join(path, id.String()+".tmp"), nil, 0o600))
	}

	if ids, err := s.IDs(); err != nil || len(ids) != 1 {
		t.Errorf("got %v, %v", ids, err)
	}
	if _, err := s.Load(id); !errors.Is(err, store.ErrNotFound) {
		t.Errorf("a directory without a copy gives %v", err)
	}
}

func TestEachChainHasItsOwnRequests(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	before, err := store.Open(vfs.Default, dir, chain.Hash{1})
	must(t, err)
	must(t, before.Create(chain.Hash{3}, store.Origin{}, []byte("text")))

	after, err := store.Open(vfs.Default, dir, chain.Hash{2})
	must(t, err)
	if ids, err := after.IDs(); err != nil || len(ids) > 0 {
		t.Errorf("got %v, %v", ids, err)
	}
}
