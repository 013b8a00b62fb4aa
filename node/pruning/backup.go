package pruning

import (
	"log/slog"
	"math"

	"github.com/posnet/posnet/internal/archive/progress"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/telemetry"
)

// Backup tells which of a node's blocks the continuous backup has. Any goroutine may use it.
type Backup struct {
	Store      *store.Store
	HeightOf   func(chain.Hash) (uint64, error) // that of Store
	Mark       func() *progress.Mark            // the live setting "archived"; nil: there is no backup
	PeerHeight func() uint64                    // the highest that a connected peer reports
	Metrics    *telemetry.Metrics
	Log        *slog.Logger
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
func (b *Backup) Lacks(last uint64) uint64 { return countAbove(b.reach(), b.Store.Base(), last) }

// countAbove returns how many of the heights from first to last are above reach.
func countAbove(reach, first, last uint64) uint64 {
	before := max(reach, first-1)
	return last - min(last, before)
}

// Overrun reports that the node removes a number of blocks that the backup lacks, up to the height last.
func (b *Backup) Overrun(blocks, last uint64, cause string) {
	b.Metrics.Storage.BackupOverrun.Add(float64(blocks))
	b.Log.Error("blocks removed that the backup lacks", "from", last-blocks+1, "to", last, "cause", cause)
}
