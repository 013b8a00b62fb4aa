package replica

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/ledger/tree"
	"github.com/posnet/posnet/node/store"
)

// check refuses transactions for reasons that lie in the state, such as stake for an account that is not a validator, or registrations
// with keys in use. The pool calls it under its lock, and checks signatures itself.
func (r *Replica) check(state ledger.Reader, t *chain.Tx) error {
	r.tries.Lock()
	defer r.tries.Unlock()
	return r.tries.Try(state, r.genesis, t)
}

// watchedStore is the ledger's two ports. It records the first read error, to distinguish a fault of this node's disk
// from an invalid block.
type watchedStore struct {
	values ledger.SlotReader
	tree   ledger.Tree
	err    error
}

// Get implements [ledger.Reader].
func (w *watchedStore) Get(key []byte) ([]byte, error) { return w.GetAt(key, 0) }

// GetAt implements [ledger.SlotReader].
func (w *watchedStore) GetAt(key []byte, slot ledger.Slot) ([]byte, error) {
	value, err := w.values.GetAt(key, slot)
	w.err = cmp.Or(w.err, err)
	return value, err
}

// Apply implements [ledger.Tree].
func (w *watchedStore) Apply(base, version tree.Version, updates []tree.Update) (tree.Hash, *tree.Delta, error) {
	root, delta, err := w.tree.Apply(base, version, updates)
	w.err = cmp.Or(w.err, err)
	return root, delta, err
}

// Initialize writes the genesis into a store that is new.
func Initialize(s *store.Store, g *chain.Genesis) error {
	if s.Initialized() {
		return nil
	}
	out, err := ledger.FromGenesis(g)
	if err != nil {
		return err
	}
	file, err := g.MarshalFile()
	if err != nil {
		return err
	}
	if err := s.Initialize(store.Genesis{Hash: g.Hash(), Bytes: file, State: out.Changes, Tree: out.Tree}); err != nil {
		return fmt.Errorf("write the genesis state: %w", err)
	}
	return nil
}

// loadTip reads the last decided block and its state, or writes the genesis at the first start.
func (r *Replica) loadTip() error {
	s := r.cfg.Store
	if err := Initialize(s, r.cfg.Genesis); err != nil {
		return err
	}
	at, err := s.Tip()
	if err != nil {
		return fmt.Errorf("read the tip: %w", err)
	}
	state := &watchedStore{values: s.StateReader()}
	var sys ledger.System
	var sets []ledger.SetEntry
	for _, v := range []struct {
		key  []byte
		into any
	}{{ledger.SystemKey(), &sys}, {ledger.SetsKey(), &sets}, {ledger.ParamsKey(), &r.tip.params}} {
		found, err := ledger.Load(state, v.key, v.into)
		if state.err != nil { // a failed read, as with too many open files, proves no damage
			return err
		}
		if !found {
			return errors.Join(err, fmt.Errorf("state value %q is missing: %w", v.key, store.ErrCorrupt))
		}
	}
	r.tip.height, r.tip.time, r.tip.seed = at.Height, sys.Time, sys.Seed
	r.tip.version = ledger.Version(&r.tip.params, &sys)
	r.tip.pending = sets[len(sets)-1].From > at.Height+1
	if r.tip.set, err = ledger.SetAt(sets, at.Height+1, &r.sets); err != nil {
		return err
	}
	r.tip.set = r.recoveries.SetAt(at.Height+1, r.tip.set)
	if at.Height == 0 {
		return nil
	}
	r.tip.hash = at.Hash
	if r.prevSet, err = ledger.SetAt(sets, at.Height, &r.sets); err != nil {
		return err
	}
	if err := r.checkTree(); err != nil {
		return err
	}
	raw, err := s.Certificate(at.Height)
	if err != nil {
		return fmt.Errorf("read the tip's certificate: %w", err)
	}
	r.tip.cert = new(chain.Certificate)
	return chain.Decode(raw, r.tip.cert, chain.MaxBlockBytes)
}

func (r *Replica) readTip() (b *chain.Block, err error) {
	raw, err := r.cfg.Store.Block(r.tip.height)
	if err == nil {
		b, err = chain.DecodeBlock(raw, chain.MaxBlockBytes)
	}
	if err != nil {
		return nil, fmt.Errorf("read the tip: %w", err)
	}
	return b, nil
}

// checkTree compares the state tree, parts of which the store rebuilds when it opens, with the tip's header.
func (r *Replica) checkTree() error {
	b, err := r.readTip()
	if err != nil {
		return err
	}
	if root := r.cfg.Store.Root(); root != b.Header.State {
		return fmt.Errorf("the state tree of height %d has root %s, its header has %s: %w",
			r.tip.height, root, b.Header.State, store.ErrCorrupt)
	}
	return nil
}
