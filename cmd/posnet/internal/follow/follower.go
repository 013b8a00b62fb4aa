package follow

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/assets"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/pause"
)

const (
	// pageSize is how many entries one request asks for. Nodes limit how many larger pages they send at once.
	pageSize = 500
	// longestDiskDelay is the longest time between two attempts to store the cursor.
	longestDiskDelay = 30 * time.Second
)

// follower reads entries from the nodes, delivers them, and records how far it has come.
type follower struct {
	node    *client.Client
	query   api.EntryQuery // without a cursor
	hold    time.Duration  // for how long a node may keep a request while nothing is new
	cursor  *cursorFile
	catalog *assets.Catalog
	// deliver returns nil when the entry has arrived. Any error ends the command.
	deliver func(context.Context, *api.Entry) error
	skips   []string // ids of the entries that are not delivered

	log         *logger
	progress    *progress
	measuresLag bool

	hasStarted bool // the first position is known
	end        chainEnd
}

// findStart returns the stored bookmark, or else one at the height from, or at the current position if that is 0.
// A genesis hash of zero is any chain.
func (f *follower) findStart(ctx context.Context, genesis chain.Hash, from uint64) (bookmark, error) {
	if stored := f.cursor.stored; stored.Cursor != "" {
		if !genesis.IsZero() && genesis != stored.GenesisHash {
			return bookmark{}, fmt.Errorf("%s belongs to chain %s, but --genesis-hash names chain %s",
				f.cursor.path, stored.GenesisHash.Short(), genesis.Short())
		}
		f.node.Expect(stored.GenesisHash)
		return stored, nil
	}

	status, err := f.statusBefore(ctx, from)
	if err != nil {
		return bookmark{}, err
	}
	if from > 0 {
		f.progress.completeTo(from - 1)
		return bookmark{GenesisHash: status.GenesisHash, Cursor: api.CursorAt(status.GenesisHash, from)}, nil
	}

	now, err := f.read(ctx, api.CursorNow, chain.Hash{}, 0)
	if err != nil {
		return bookmark{}, err
	}
	start := bookmark{GenesisHash: status.GenesisHash, Cursor: now.Next, BlockHash: now.BlockHash}
	return start, f.cursor.store(start)
}

// statusBefore returns the status of a node that has the blocks before a height. It fails if the chain is shorter.
func (f *follower) statusBefore(ctx context.Context, from uint64) (*api.Status, error) {
	for attempt := 0; ; attempt++ {
		status, err := f.status(ctx)
		switch {
		case err != nil:
			return nil, err
		case from <= status.Height+1:
			return status, nil
		case attempt == 0:
			f.node.FindNewest(ctx) // the height may come from a node that is a block ahead of this one
			continue
		case !status.CatchingUp:
			return nil, fmt.Errorf("--from %d: the chain ends at block %d", from, status.Height)
		case attempt == 1:
			f.log.warn("the node is not current", fmt.Sprintf("the node is catching up; waiting for block %d", from-1))
		}
		pause.For(ctx, firstDelay)
	}
}

func (f *follower) status(ctx context.Context) (*api.Status, error) {
	return persist(ctx, f, func() (*api.Status, error) { return f.node.Status(ctx) })
}

// findAssets fails if an asset of the query does not exist. With a mistyped name, the cursor would pass the entries of
// the asset that was meant.
func (f *follower) findAssets(ctx context.Context) error {
	for _, asset := range f.query.Assets {
		if asset == api.AllAssets {
			continue
		}
		if _, err := f.unitOf(ctx, asset); err != nil {
			return fmt.Errorf("--asset: %w", err)
		}
	}
	return nil
}

func (f *follower) unitOf(ctx context.Context, asset string) (assets.Unit, error) {
	return persist(ctx, f, func() (assets.Unit, error) { return f.catalog.Unit(ctx, asset) })
}

// run delivers the entries behind a bookmark until an error occurs or ctx ends.
func (f *follower) run(ctx context.Context, at bookmark) error {
	f.hasStarted = true

	for ctx.Err() == nil {
		page, err := f.nextPage(ctx, at)
		if err != nil {
			return explain(err, at)
		}

		at = bookmark{GenesisHash: at.GenesisHash, Cursor: page.Next, BlockHash: page.BlockHash}
		if err := f.deliverPage(ctx, page, at); err != nil {
			return err
		}

		f.progress.completeTo(page.CompleteHeight())
		if err := f.measureLag(ctx, page.CompleteHeight()); err != nil {
			return err
		}
	}
	return context.Cause(ctx)
}

// nextPage returns the entries behind a bookmark, if the chain still has the blocks that were read before.
func (f *follower) nextPage(ctx context.Context, at bookmark) (*api.EntryPage, error) {
	if at.PageEnd == "" {
		return f.read(ctx, at.Cursor, at.BlockHash, f.hold)
	}

	// An earlier run ended within a page. The hash is compared last, so that a restore in between is noticed too.
	page, err := f.read(ctx, at.Cursor, chain.Hash{}, 0)
	if err != nil {
		return nil, err
	}
	if _, err := f.read(ctx, at.PageEnd, at.BlockHash, 0); err != nil {
		return nil, err
	}
	return page, nil
}

// deliverPage delivers the entries of a page, and stores the bookmark end behind them.
func (f *follower) deliverPage(ctx context.Context, page *api.EntryPage, end bookmark) error {
	for i := range page.Entries {
		entry := &page.Entries[i]

		// The page's hash is stored before its first entry leaves: a restored chain uses the same ids for other entries.
		beginsTransaction := i == 0 || entry.Position != page.Entries[i-1].Position
		if beginsTransaction {
			within := end
			within.Cursor = entry.Position
			within.PageEnd = end.Cursor
			if err := f.store(ctx, within); err != nil {
				return err
			}
		}

		if err := f.deliverOrSkip(ctx, entry); err != nil {
			return err
		}
	}
	return f.store(ctx, end)
}

func (f *follower) deliverOrSkip(ctx context.Context, entry *api.Entry) error {
	if slices.Contains(f.skips, entry.ID) {
		f.log.warn("an entry was skipped", fmt.Sprintf("entry %s is not delivered, because --skip names it", entry.ID))
		f.progress.skipped.Inc()
		return nil
	}

	f.progress.begin(entry)
	if err := f.deliver(ctx, entry); err != nil {
		return err
	}
	f.progress.entries.Inc()
	f.progress.end()
	return nil
}

// store waits until the disk takes a bookmark: a command that exits would repeat a transaction at each restart. Each
// attempt writes a new file, so none relies on a failed fsync.
func (f *follower) store(ctx context.Context, b bookmark) error {
	for delay := firstDelay; ; delay = min(2*delay, longestDiskDelay) {
		err := f.cursor.store(b)
		if err == nil {
			f.progress.monitor.Succeeded()
			return nil
		}

		f.progress.failed(err)
		f.log.warn("the cursor was not stored", fmt.Sprintf("%v; the file keeps its position; trying again in %s", err, delay))
		if !pause.For(ctx, delay) {
			return context.Cause(ctx)
		}
	}
}

// read asks for the page at a cursor. Unless blockHash is zero, the node compares it with the block before the cursor.
func (f *follower) read(ctx context.Context, cursor string, blockHash chain.Hash, hold time.Duration) (*api.EntryPage, error) {
	query := f.query
	query.Cursor = cursor
	query.BlockHash = blockHash

	page, err := persist(ctx, f, func() (*api.EntryPage, error) { return f.node.WaitEntries(ctx, query, hold) })
	if err != nil {
		return nil, err
	}
	if page.Next == "" || page.BlockHash.IsZero() {
		return nil, fmt.Errorf("%s sent a page without a position: is it a posnet node?", f.node.Address())
	}
	return page, nil
}

// persist repeats a call for as long as no node answers. It warns at the first failure, and after each --timeout.
func persist[T any](ctx context.Context, f *follower, call func() (T, error)) (T, error) {
	hasWarned := false
	warn := func(err error) {
		hasWarned = true
		f.log.warn("no node answers", fmt.Sprintf("%v; trying again", cli.Advise(err)))
	}
	f.node.Retrying = func(err error) {
		f.progress.failed(err)
		if !hasWarned {
			warn(err)
		}
	}

	for {
		answer, err := call()
		if ctx.Err() != nil {
			return answer, context.Cause(ctx)
		}
		if err == nil {
			f.progress.monitor.Succeeded()
		}
		if !errors.Is(err, client.ErrCallTimeout) {
			return answer, err
		}
		f.progress.failed(err)
		warn(err)

		// A restored chain lacks the highest block that was seen. The cursor and its hash still prevent a step back.
		if f.hasStarted {
			f.node.ForgetHeight()
		}
	}
}

// explain says what to do if no node can continue at a bookmark.
func explain(err error, at bookmark) error {
	switch client.Code(err) {
	case api.CodeCursorAhead:
		return fmt.Errorf("stopped at position %s, because the chain lacks blocks that were read before: %w; "+
			"after you have reconciled, begin with --from HEIGHT and a new cursor file", at.Cursor, err)
	case api.CodePruned:
		return fmt.Errorf("stopped at position %s, so that no entry is skipped: %w; %s", at.Cursor, err, cli.AskForOldBlocks)
	}
	return err
}
