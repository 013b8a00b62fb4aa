package writer

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/pkg/pause"
)

const (
	// lastFlushAllowance is for how long after a recovery's first block the old writer may still store blocks.
	lastFlushAllowance = 30 * time.Second
	// busyPause is longer than the pause between two segments of a chain with payments.
	busyPause = 3 * transactionDelay

	// A branch that is left is listed every eagerInterval while the writer is young or held back, and otherwise every
	// calmInterval, because one listing may take many requests.
	eagerInterval = 2 * time.Second
	calmInterval  = 5 * time.Minute
)

// ErrOriginalAlive means that the writer stores nothing, because a branch that its records leave is still growing.
var ErrOriginalAlive = errors.New("the original chain is alive")

// leftBranches keeps a recovered chain from writing to an archive that its original still writes to. It never stops the
// backup of an established recovery, whose old validators may return at any time. Its methods belong to the goroutine of
// [Writer.Run].
type leftBranches struct {
	cfg    *Config
	asker  *asker
	status *reporter

	all       []*leftBranch
	startedAt time.Time // of the writer
	nextCheck time.Time // before which the last check, which has passed, still counts
}

// leftBranch is what the writer has seen of a branch that a record leaves.
type leftBranch struct {
	archive.Departure
	listed bool
	last   uint64    // the height of its last block that is given up; 0: it has none
	grewAt time.Time // when that block was stored; zero: unknown
	leftAt time.Time // the time of the record's block; zero until a node has given it

	// established means that the recovered chain was stored for longer than a living original would have allowed.
	established bool
}

func newLeftBranches(cfg *Config, asker *asker, status *reporter) *leftBranches {
	l := &leftBranches{cfg: cfg, asker: asker, status: status, startedAt: time.Now()}
	for _, d := range cfg.Archive.Departures() {
		l.all = append(l.all, &leftBranch{Departure: d})
	}
	return l
}

// check returns [ErrOriginalAlive] if nothing may be written. Call it before each write.
func (l *leftBranches) check(ctx context.Context) error {
	if time.Now().Before(l.nextCheck) {
		return nil
	}
	for _, b := range l.all {
		if err := l.awaitSilence(ctx, b); err != nil {
			return err
		}
	}

	l.nextCheck = time.Now().Add(calmInterval)
	if time.Since(l.startedAt) < archive.QuietPeriod {
		l.nextCheck = time.Now().Add(eagerInterval)
	}
	return nil
}

// awaitSilence returns at once unless the branch has grown a few seconds ago. Then it waits to see whether that was the
// old writer's last segment.
func (l *leftBranches) awaitSilence(ctx context.Context, b *leftBranch) error {
	for {
		if err := b.list(ctx); err != nil {
			return err
		}
		silence := time.Since(b.grewAt)
		if silence >= archive.QuietPeriod {
			return nil
		}
		if err := b.checkEstablished(ctx, l.cfg.Archive); err != nil {
			return err
		}
		if b.established {
			l.status.warn("new blocks on a branch that a recovery abandoned", archive.QuietPeriod, b.returnWarning())
			return nil
		}
		if b.grewAt.Sub(l.recoveredAt(ctx, b)) > lastFlushAllowance {
			return b.aliveError()
		}
		if silence >= busyPause {
			return nil
		}

		if !pause.For(ctx, eagerInterval) {
			return ctx.Err()
		}
	}
}

// list uses the bucket's clock only for what was stored before the first listing, and not beyond the present. So a wrong
// clock cannot hold the writer back for long.
func (b *leftBranch) list(ctx context.Context) error {
	last, err := b.LastGivenUp(ctx)
	if err != nil {
		return err
	}

	switch {
	case last == nil:
		b.last, b.grewAt = 0, time.Time{}
	case last.Last > b.last:
		b.last, b.grewAt = last.Last, time.Now()
		if !b.listed && last.StoredAt.Before(b.grewAt) {
			b.grewAt = last.StoredAt
		}
	}
	b.listed = true
	return nil
}

// checkEstablished sets established if two segments of the recovered chain were stored more than [archive.QuietPeriod] apart.
func (b *leftBranch) checkEstablished(ctx context.Context, a *archive.Archive) error {
	if b.established {
		return nil
	}

	var first time.Time
	for s, err := range a.Stored().Segments(ctx, b.Height) {
		if err != nil {
			return err
		}
		if first.IsZero() {
			first = s.StoredAt
		}
		if s.StoredAt.Sub(first) > archive.QuietPeriod {
			b.established = true
			break
		}
	}
	return nil
}

// recoveredAt returns the time of the record's block. If no node has that block, the writer's start takes its place.
func (l *leftBranches) recoveredAt(ctx context.Context, b *leftBranch) time.Time {
	for _, node := range l.cfg.Nodes {
		if !b.leftAt.IsZero() {
			break
		}
		block := l.asker.blockAt(ctx, node, b.Height)
		if block != nil && block.HasRecord(b.Recovery) {
			b.leftAt = block.Time()
		}
	}

	if b.leftAt.IsZero() {
		return l.startedAt
	}
	return b.leftAt
}

func (b *leftBranch) aliveError() error {
	return fmt.Errorf("%w: it has stored block %d after the recovery %s left it, so this writer stores nothing. "+
		"If this network is a rehearsal, remove its backup. If the recovery is real, stop the old validators and their writer, "+
		"or revoke its credentials: this backup continues when %s has not grown for %.0f minutes, or at once with another URL",
		ErrOriginalAlive, b.last, b.Recovery.Short(), b.Location(), archive.QuietPeriod.Minutes())
}

func (b *leftBranch) returnWarning() string {
	return fmt.Sprintf("The chain that the recovery %s has left runs again, and has stored block %d. This backup continues. "+
		"If the recovery is real, stop the old validators and their writer. If this network is a rehearsal, remove its backup.",
		b.Recovery.Short(), b.last)
}
