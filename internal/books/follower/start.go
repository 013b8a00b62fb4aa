package follower

import (
	"context"
	"fmt"
	"strings"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/pkg/pause"
)

// findStart returns the stored checkpoint, or else one at the height from, or at the current position if that is 0.
// A sender needs a height. A genesis hash of zero is any chain.
func (f *follower) findStart(ctx context.Context, genesis chain.Hash, from uint64) (Checkpoint, error) {
	if f.cursor.stored.Cursor != "" {
		return f.storedStart(ctx, genesis)
	}

	if f.posts() && from == 0 {
		return Checkpoint{}, f.askForHeight(ctx)
	}

	status, err := f.statusBefore(ctx, from)
	if err != nil {
		return Checkpoint{}, err
	}
	f.noteRunning(status)
	start := Checkpoint{GenesisHash: status.GenesisHash, Losses: status.Losses, QuietFrom: 1}
	if f.posts() {
		start.UnsureAbove = f.unsureAbove(status, from)
		start.QuietFrom = from // an earlier sender may have delivered the blocks before it
	}

	if from > 0 {
		if !f.posts() {
			f.warnOfLossesAbove(status.Losses, from)
		}
		f.progress.completeTo(from - 1)
		return start.movedTo(api.CursorAt(status.GenesisHash, from), chain.Hash{}), nil
	}

	now, err := f.read(ctx, api.CursorNow, chain.Hash{}, 0)
	if err != nil {
		return Checkpoint{}, err
	}
	start = start.movedTo(now.Next, now.BlockHash)
	return start, f.cursor.store(start)
}

// askForHeight is the refusal of a sender that has no position. A first start looks like one after the loss of the cursor
// file, at which "now" would skip all that came meanwhile.
func (f *follower) askForHeight(ctx context.Context) error {
	f.node.FindNewest(ctx)
	status, err := f.status(ctx)
	if err != nil {
		return err
	}
	return fmt.Errorf("--post needs --from, because the cursor file %s does not exist. For a new receiver, --from %d begins with "+
		"the next block. Keep that number fixed in the command, and never compute it at a start: if the file is lost, the sender then "+
		"repeats entries, and skips none. If a sender has run before, give the height at which that one began",
		f.cursor.path, max(status.Height, status.SyncTarget)+1)
}

func (f *follower) storedStart(ctx context.Context, genesis chain.Hash) (Checkpoint, error) {
	stored := f.cursor.stored
	if !genesis.IsZero() && genesis != stored.GenesisHash {
		return Checkpoint{}, fmt.Errorf("%s belongs to chain %s, but --genesis-hash names chain %s",
			f.cursor.path, stored.GenesisHash.Short(), genesis.Short())
	}
	f.node.Expect(stored.GenesisHash)

	if stored.UsedUndone == 0 || stored.UsedUndone == f.cfg.Undone {
		return stored, nil
	}
	stored.UsedUndone = 0
	return stored, f.store(ctx, stored)
}

// statusBefore returns the status of a node that has the blocks before a height. It fails if the chain is shorter.
func (f *follower) statusBefore(ctx context.Context, from uint64) (*api.Status, error) {
	for attempt := 0; ; attempt++ {
		status, err := f.status(ctx)
		if err != nil {
			return nil, err
		}

		_, skipsToIt := status.Losses.Covering(from - 1)
		mayFollow := status.CatchingUp || from <= status.SyncTarget+1 // a node that keeps pace lacks the newest blocks
		switch {
		case from <= status.Height+1:
			return status, nil
		case attempt == 0:
			f.node.FindNewest(ctx) // the height may come from a node that is a block ahead of this one
			continue
		case !mayFollow && !isRecovering(status) && !skipsToIt:
			return nil, fmt.Errorf("--from %d: the chain ends at block %d", from, status.Height)
		case attempt == 1:
			f.log.warn("the node is out of sync", fmt.Sprintf("the node is catching up; waiting for block %d", from-1))
		}
		pause.For(ctx, firstDelay)
	}
}

// warnOfForeignSkips names the ids that can never match. They are no error, because they lose nothing.
func (f *follower) warnOfForeignSkips(genesis chain.Hash) {
	suffix := fmt.Sprintf("-%x", genesis[:4])
	for _, id := range f.cfg.Skips {
		if !strings.HasSuffix(id, suffix) {
			f.log.warn("an id of --skip has no effect",
				fmt.Sprintf("--skip %s has no effect: the ids of this chain end with %s", id, suffix))
		}
	}
}
