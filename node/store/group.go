package store

import (
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/ledger/tree"
)

// group is consecutive blocks in one batch of the database, which has none of them before all are durable.
//
// A block is executed on the tree of its parent, and the tree in memory changes in place. So with a second block the tree is
// ahead of the tip that readers see, and stays locked until that tip has caught up.
type group struct {
	s       *Store
	tip     Tip // the last block of the group
	commits []*Commit
	staged  Staged // the state before the block that is added next
	batch   *batch
	bytes   int          // of the blocks in batch, about
	part    part         // of the tree, which is written with them
	growth  int64        // of the number of records
	names   []chain.Hash // that the last block adds to the dictionary
	applied int          // how many of commits the tree and the dictionary have; above 0, the group holds treeBuffer.mu
}

// add puts the next block into the batch. After an error nothing has changed.
//
// The database and the cache lack the earlier blocks of the group: only g.staged has the state before c.
func (g *group) add(c *Commit) error {
	s := g.s
	if c.Height != g.tip.Height+1 {
		return fmt.Errorf("commit block %d on tip %d: %w", c.Height, g.tip.Height, ErrHeight)
	}
	if len(c.TxIDs) > chain.MaxBlockTxs {
		return fmt.Errorf("commit block %d: %d transactions, at most %d", c.Height, len(c.TxIDs), chain.MaxBlockTxs)
	}
	if err := s.buffer.flat.Check(c.Tree); err != nil {
		return fmt.Errorf("commit block %d: %w", c.Height, err)
	}
	p := s.buffer.parts(len(g.commits) + 1)
	bytes := g.bytes + len(c.Block) + 24*len(c.TxIDs) + 96*len(c.State)
	size := 4096 + bytes + 24*len(p.stale) + int(sizeOf(p.nodes)) // about
	isFirst := len(g.commits) == 0
	if isFirst {
		s.full.commit.Store(uint64(size))
	}
	if err := s.checkFreeSpace(MinFree + uint64(size)); err != nil {
		return fmt.Errorf("commit block %d: %w", c.Height, err)
	}

	if isFirst {
		g.batch = newBatch(s.db, size)
	}
	b := g.batch
	g.names = s.block(b, c)
	b.index(&c.BlockHash, c.Height, c.TxIDs)
	b.payouts(c.Height, &c.Payouts, isFirst && s.payoutsFrom.Load() == 0)
	b.checkpoints(c.Block, c.Height, &g.staged)
	b.state(c.State)
	b.stakers(c.State)
	b.state(c.Local)
	b.value = appendChanged(b.value[:0], c.State)
	b.set(heightKey(changedSpace, c.Height), b.value)

	g.commits = append(g.commits, c)
	g.tip = Tip{Height: c.Height, Hash: c.BlockHash}
	g.bytes, g.part = bytes, p
	g.growth += c.Tree.Growth()
	return nil
}

// commit adds the blocks of next, and makes the group durable and then visible.
func (g *group) commit(next func(*Staged) *Commit) error {
	defer func() {
		if g.applied > 0 {
			g.s.buffer.mu.Unlock()
		}
	}()

	if next != nil {
		if err := g.extend(next); err != nil {
			return err
		}
	}
	if err := g.write(); err != nil {
		return err
	}
	if err := g.apply(); err != nil {
		return err
	}

	state, local := g.changes()
	g.s.publishChanges(g.tip, state, g.commits[0].Slots, local)
	g.s.buffer.ahead = false
	return nil
}

// extend adds the blocks of next. An error is fatal.
func (g *group) extend(next func(*Staged) *Commit) error {
	g.staged.changed = map[string][]byte{}
	for g.batch.err == nil {
		if err := g.apply(); err != nil {
			return err
		}
		for _, kv := range g.last().State {
			g.staged.changed[string(kv.Key)] = kv.Value
		}

		c := next(&g.staged)
		if c == nil {
			break
		}
		if refusal := g.add(c); refusal != nil {
			g.s.log.Debug("a block is left to the next commit", "error", refusal)
			break
		}
	}
	return nil
}

func (g *group) last() *Commit { return g.commits[len(g.commits)-1] }

// apply gives the last block to the tree and the dictionary, unless they have it. An error is fatal.
func (g *group) apply() error {
	if g.applied == len(g.commits) {
		return nil
	}
	t := g.s.buffer
	if g.applied == 0 {
		t.mu.Lock()
		t.ahead = true
	}
	g.applied++

	g.s.dict.add(g.names)
	if err := t.commit(g.last().Tree); err != nil {
		return g.s.fail(fmt.Sprintf("update the state tree with block %d", g.tip.Height), err)
	}
	return nil
}

// write completes the batch, and makes it durable.
func (g *group) write() error {
	s, b := g.s, g.batch
	b.deleteOrphans(s.orphanVersions) // before b.part: this range delete would also remove the recomputed nodes
	b.part(g.part)
	if s.needsMigration {
		b.set(formatKey, encodeFormat(format, s.private, s.recovered))
	}
	if records, known := s.Records(); known {
		b.recordCount(g.tip.Height, records+g.growth)
	}
	b.set(tipKey, encodeTip(g.tip))
	b.keep(s.usable()) // the disk may have failed while the blocks were executed, and Pebble may then block forever

	doing := fmt.Sprintf("commit block %d", g.tip.Height)
	err := s.finish(b, doing, pebble.Sync)
	switch {
	case err != nil && g.applied > 0: // the tree cannot go back
		return s.fail(doing, err)
	case err != nil:
		return err
	}

	s.needsMigration, s.orphanVersions = false, [2]uint64{}
	s.records.added.Add(g.growth)
	s.payoutsFrom.CompareAndSwap(0, g.commits[0].Height)
	return nil
}

// changes returns those of all blocks, in their order.
func (g *group) changes() (state, local []KV) {
	if len(g.commits) == 1 {
		return g.last().State, g.last().Local
	}
	for _, c := range g.commits {
		state = append(state, c.State...)
		local = append(local, c.Local...)
	}
	return state, local
}

// Staged is the state and the tree after blocks that are not durable yet. It is valid only within a call of the function
// that [Store.CommitAll] gives it to.
type Staged struct {
	store   *Store
	changed map[string][]byte // by those blocks; nil: deleted
}

// Get implements [ledger.Reader].
func (s *Staged) Get(key []byte) ([]byte, error) { return s.GetAt(key, 0) }

// GetAt implements [ledger.SlotReader].
func (s *Staged) GetAt(key []byte, slot ledger.Slot) ([]byte, error) {
	if value, changed := s.changed[string(key)]; changed {
		return value, nil
	}
	return s.store.StateReader().GetAt(key, slot)
}

// Apply implements [ledger.Tree].
func (s *Staged) Apply(base, version tree.Version, updates []tree.Update) (tree.Hash, *tree.Delta, error) {
	return s.store.buffer.flat.Apply(base, version, updates) // the group holds the lock
}
