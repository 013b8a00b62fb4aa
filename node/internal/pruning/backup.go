package pruning

import (
	"math"

	"github.com/posnet/posnet/node/archive/progress"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/store"
)

// Backup tells which of a node's blocks the continuous backup has. Any goroutine may use it.
type Backup struct {
	Store      *store.Store
	HeightOf   func(chain.Hash) (uint64, error) // that of Store
	Mark       func() *progress.Mark            // the live setting "archived"; nil: there is no backup
	PeerHeight func() uint64                    // the highest that a connected peer reports
}

// reach is the height up to which the backup has the node's blocks. That block stays too: a writer that starts reads it again.
func (b *Backup) reach() uint64 {
	if b == nil {
		return math.MaxUint64
	}
	mark := b.Mark()
	if mark == nil {
		return math.MaxUint64
	}

	tip, err := b.Store.Tip()
	if err != nil {
		return 0
	}
	// A node that is behind cannot compare the hash. The peers from which it gets its blocks can, and keep them if it differs.
	if tip.Height < mark.Height && mark.Height <= b.PeerHeight() {
		return mark.Height
	}

	// This also fails for a block that is removed already. The backup then lacks all that remain.
	if height, err := b.HeightOf(mark.Hash); err != nil || height != mark.Height {
		return 0
	}
	return mark.Height
}

// Lacks returns how many of the node's blocks up to a height the backup does not have.
func (b *Backup) Lacks(last uint64) uint64 {
	stored := max(b.reach(), b.Store.Base()-1)
	return last - min(last, stored)
}
