// Package outbox keeps signed transactions on this machine until their outcome is known. A payment whose answer was lost is
// sent again as the same signed bytes, which can happen only once, and not signed again.
//
// Each entry is a file. The outcome of a payment with a name is kept permanently, in the directory done, so that the name never pays again.
package outbox

import (
	"cmp"
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
	"github.com/posnet/posnet/node/volume"
	"github.com/posnet/posnet/node/wal"
)

// Entry is a signed transaction.
type Entry struct {
	Name        string           `json:"name,omitempty"` // given by the payer, one for each payment
	State       settlement.State `json:"state"`
	ID          chain.Hash       `json:"id"`
	Request     string           `json:"request,omitempty"` // what was asked for, if the transaction does not show it
	Genesis     chain.Hash       `json:"genesisHash"`
	Transaction string           `json:"transaction"`      // its encoding, in hexadecimal
	Height      uint64           `json:"height,omitempty"` // of its block, if it is final
}

// New is an entry for an encoded transaction.
func New(name string, genesis chain.Hash, tx *chain.Tx, raw []byte) *Entry {
	return &Entry{Name: name, State: settlement.Signed, ID: tx.ID(), Genesis: genesis, Transaction: hex.EncodeToString(raw)}
}

// Open reports whether its outcome is unknown.
func (e *Entry) Open() bool { return e.State.Open() }

// Label is what its owner calls it.
func (e *Entry) Label() string {
	if e.Name != "" {
		return e.Name
	}
	return e.ID.String()
}

// Decode returns the transaction and its encoding.
func (e *Entry) Decode() (*chain.Tx, []byte, error) {
	raw, err := hex.DecodeString(e.Transaction)
	if err != nil {
		return nil, nil, err
	}
	tx, err := chain.DecodeTx(raw)
	if err != nil {
		return nil, nil, err
	}
	return &tx.Tx, raw, nil
}

// Box is a directory of entries, which several processes may use.
type Box struct{ dir string }

const (
	done   = "done"
	suffix = ".json"
)

// Open makes the directory if it is not there. "" is that of this user: under XDG_STATE_HOME, or ~/.local/state.
func Open(dir string) (*Box, error) {
	if dir == "" {
		state := os.Getenv("XDG_STATE_HOME")
		home, err := os.UserHomeDir()
		if state == "" && err != nil {
			return nil, err
		}
		dir = filepath.Join(cmp.Or(state, filepath.Join(home, ".local", "state")), "posnet", "outbox")
	}
	if err := os.MkdirAll(filepath.Join(dir, done), 0o700); err != nil { //nolint:gosec // the user chooses the directory
		return nil, err
	}
	return &Box{dir}, nil
}

const lockTimeout = 30 * time.Second

// Lock keeps other processes from choosing nonces until release is called.
func (b *Box) Lock() (release func(), err error) {
	for deadline := time.Now().Add(lockTimeout); ; time.Sleep(10 * time.Millisecond) {
		lock, err := volume.Lock(vfs.Default, filepath.Join(b.dir, "lock"))
		switch {
		case err == nil:
			return func() { _ = lock.Close() }, nil
		case !errors.Is(err, volume.ErrInUse):
			return nil, err
		case time.Now().After(deadline):
			return nil, fmt.Errorf("another command has held the outbox %s for %s", b.dir, lockTimeout)
		}
	}
}

// file is the name of an entry's file: one for each name on a chain.
func file(genesis chain.Hash, name string, id chain.Hash) string {
	if name != "" {
		id = chain.Sum(append(genesis[:], name...))
	}
	return id.String() + suffix
}

// Find returns the entry of a name on a chain, or nil.
func (b *Box) Find(genesis chain.Hash, name string) (*Entry, error) {
	return b.lookup(file(genesis, name, chain.Hash{}))
}

// Current is the stored state of an entry: nil if it is not stored any more, or if its name has another payment.
func (b *Box) Current(e *Entry) (*Entry, error) {
	now, err := b.lookup(file(e.Genesis, e.Name, e.ID))
	if now != nil && now.ID != e.ID {
		return nil, nil
	}
	return now, err
}

func (b *Box) lookup(name string) (*Entry, error) {
	e, err := read(filepath.Join(b.dir, name))
	if e == nil && err == nil {
		return read(filepath.Join(b.dir, done, name))
	}
	return e, err
}

// HasNamed reports whether a transaction was signed for a payment with a name.
func (b *Box) HasNamed(id chain.Hash) (bool, error) {
	return b.has(func(e *Entry) bool { return e.ID == id && e.Name != "" })
}

// HasAny reports whether a payment is kept, on whatever chain, that has one of these names or ids; without any, whether one is unfinished.
func (b *Box) HasAny(labels []string) (bool, error) {
	return b.has(func(e *Entry) bool {
		return len(labels) == 0 && e.Open() || slices.Contains(labels, e.Name) || slices.Contains(labels, e.ID.String())
	})
}

func (b *Box) has(wanted func(*Entry) bool) (bool, error) {
	for _, dir := range []string{b.dir, filepath.Join(b.dir, done)} {
		all, err := entries(dir)
		if found := slices.ContainsFunc(all, wanted); found || err != nil {
			return found, err
		}
	}
	return false, nil
}

// Unfinished are the entries of all chains whose outcome is unknown, in no order.
func (b *Box) Unfinished() ([]*Entry, error) { return entries(b.dir) }

func entries(dir string) (all []*Entry, err error) {
	files, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	for _, f := range files {
		if !strings.HasSuffix(f.Name(), suffix) {
			continue
		}
		e, err := read(filepath.Join(dir, f.Name()))
		if err != nil {
			return nil, err
		}
		if e != nil {
			all = append(all, e)
		}
	}
	return all, nil
}

// read returns nil where there is no file: another command may have removed the entry.
func read(path string) (*Entry, error) {
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	e := new(Entry)
	if err := json.Unmarshal(text, e); err != nil {
		return nil, fmt.Errorf("%s is damaged: %w; it may hold a payment that is not finished: move it away only if you know that it is", path, err)
	}
	return e, nil
}

// Put writes an entry, which is durable afterwards.
func (b *Box) Put(e *Entry) error {
	text, err := json.MarshalIndent(e, "", "  ")
	if err != nil {
		return err
	}
	temporary := filepath.Join(b.dir, "new-"+rand.Text())
	if err := cli.WriteNew(temporary, append(text, '\n'), 0o600); err != nil {
		return err
	}
	dir := b.dir
	if !e.Open() {
		dir = filepath.Join(b.dir, done)
	}
	if err := os.Rename(temporary, filepath.Join(dir, file(e.Genesis, e.Name, e.ID))); err != nil {
		return errors.Join(err, os.Remove(temporary))
	}
	if err := wal.SyncDir(vfs.Default, dir); err != nil || e.Open() {
		return err
	}
	return removeFile(filepath.Join(b.dir, file(e.Genesis, e.Name, e.ID)))
}

// Remove forgets an entry, so that its name may pay again.
func (b *Box) Remove(e *Entry) error {
	name := file(e.Genesis, e.Name, e.ID)
	return errors.Join(removeFile(filepath.Join(b.dir, name)), removeFile(filepath.Join(b.dir, done, name)))
}

func removeFile(path string) error {
	if err := os.Remove(path); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}
