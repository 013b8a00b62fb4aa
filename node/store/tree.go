package store

import (
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/ledger/tree"
)

// Tree is the state tree of the tip, on which the ledger computes the delta for the next commit. It may be used from any
// goroutine until Close.
func (s *Store) Tree() ledger.Tree { return tipTree{s} }

type tipTree struct{ s *Store }

// Apply implements [ledger.Tree].
func (t tipTree) Apply(base, version tree.Version, updates []tree.Update) (tree.Hash, *tree.Delta, error) {
	v, err := t.s.View() // which keeps the database open
	if err != nil {
		return tree.Hash{}, nil, err
	}
	defer v.Close()

	b := t.s.buffer
	b.applying.Lock()
	defer b.applying.Unlock()
	b.mu.RLock()
	defer b.mu.RUnlock()
	return b.flat.Apply(base, version, updates)
}

// advance applies the delta of a durable block to the tree and publishes its tip. Readers of the tree see both or neither.
func (s *Store) advance(tip Tip, d *tree.Delta) error {
	s.buffer.mu.Lock()
	defer s.buffer.mu.Unlock()
	if err := s.buffer.commit(d); err != nil {
		return err
	}
	s.publish(&tip)
	return nil
}

// Root is the root of the state tree of the tip.
func (s *Store) Root() chain.Hash {
	s.buffer.mu.RLock()
	defer s.buffer.mu.RUnlock()
	return s.buffer.flat.Root()
}

// ViewProving is [Store.View] for a reader that wants proofs of some of the ledger's keys. The keys must be known beforehand,
// because the next commit changes the tree in memory.
func (s *Store) ViewProving(keys ...[]byte) (*View, error) {
	if len(keys) == 0 {
		return s.View()
	}

	s.buffer.mu.RLock()
	defer s.buffer.mu.RUnlock()
	v, err := s.View()
	if err != nil {
		return nil, err
	}

	v.paths = make(map[string]tree.Path, len(keys))
	for _, key := range keys {
		v.paths[string(key)] = s.buffer.flat.Path(ledger.TreeKey(key))
	}
	return v, nil
}

// Prove proves that a key is, or is not, in the state of the view's tip. It must be one that [Store.ViewProving] was given.
func (v *View) Prove(key []byte) (tree.Proof, error) {
	path, ok := v.paths[string(key)]
	if !ok {
		return tree.Proof{}, fmt.Errorf("prove state %x: the view was not opened for this key", key)
	}
	return path.Prove(storedTree{v.shared.snapshot})
}

// loadNodes is the [tree.Loader] of the tree. It reads past the views, as stored nodes never change.
func (s *Store) loadNodes(keys []tree.NodeKey) ([]*tree.Node, error) {
	nodes := make([]*tree.Node, len(keys))
	err := readInParts(len(keys), func(from, to int) (err error) {
		for i := from; i < to; i++ {
			if nodes[i], err = (storedTree{s.db}).Get(keys[i]); err != nil {
				return err
			}
		}
		return nil
	})
	return nodes, err
}

// storedTree reads the nodes that are on the disk.
type storedTree struct{ from pebble.Reader }

// Get implements [tree.Reader].
func (r storedTree) Get(key tree.NodeKey) (*tree.Node, error) {
	var buf [1 + tree.MaxNodeKeySize]byte
	value, closer, err := r.from.Get(appendTreeKey(buf[:0], key))
	switch {
	case errors.Is(err, pebble.ErrNotFound):
		return nil, fmt.Errorf("read tree node %v: %w", key, tree.ErrMissing)
	case err != nil:
		return nil, wrap(fmt.Sprintf("read tree node %v", key), err)
	}

	n, err := tree.Decode(key, value)
	return n, errors.Join(err, closer.Close())
}
