package store

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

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
	if s.buffer.ahead {
		return nil, s.usable()
	}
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
	// In the order of the files, an iterator reads each of their blocks once, and reads ahead where the nodes are dense.
	order := make([]int, len(keys))
	for i := range order {
		order[i] = i
	}
	slices.SortFunc(order, func(a, b int) int { return keys[a].Compare(keys[b]) })

	nodes := make([]*tree.Node, len(keys))
	err := readInParts(len(keys), func(from, to int) (err error) {
		it, err := s.db.NewIter(&pebble.IterOptions{LowerBound: []byte{treeSpace}, UpperBound: []byte{treeSpace + 1}})
		if err != nil {
			return wrap("read tree nodes", err)
		}
		defer func() { err = cmp.Or(err, wrap("read tree nodes", it.Close())) }()

		for _, i := range order[from:to] {
			nodes[i], err = seekNode(it, keys[i])
			if err != nil {
				return err
			}
		}
		return nil
	})
	return nodes, err
}

// seekNode is [storedTree.Get] with an iterator.
func seekNode(it *pebble.Iterator, key tree.NodeKey) (*tree.Node, error) {
	var buf [1 + tree.MaxNodeKeySize]byte
	// The prefix is the whole key. Bloom filters then skip the upper levels, whose deletions of old nodes span the tree.
	if !it.SeekPrefixGE(appendTreeKey(buf[:0], key)) {
		return nil, nodeError(key, cmp.Or(it.Error(), pebble.ErrNotFound))
	}

	value, err := it.ValueAndErr()
	if err != nil {
		return nil, nodeError(key, err)
	}
	return tree.Decode(key, value)
}

// nodeError describes the database's error for a node that was not read.
func nodeError(key tree.NodeKey, err error) error {
	if errors.Is(err, pebble.ErrNotFound) {
		return fmt.Errorf("read tree node %v: %w", key, tree.ErrMissing)
	}
	return wrap(fmt.Sprintf("read tree node %v", key), err)
}

// storedTree reads the nodes that are on the disk.
type storedTree struct{ from pebble.Reader }

// Get implements [tree.Reader].
func (r storedTree) Get(key tree.NodeKey) (*tree.Node, error) {
	var buf [1 + tree.MaxNodeKeySize]byte
	value, closer, err := r.from.Get(appendTreeKey(buf[:0], key))
	if err != nil {
		return nil, nodeError(key, err)
	}

	n, err := tree.Decode(key, value)
	return n, errors.Join(err, closer.Close())
}
