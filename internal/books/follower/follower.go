package follower

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/internal/advice"
	"github.com/posnet/posnet/node/assets"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/pkg/pause"
)

const (
	// pageSize is how many entries one request asks for. Nodes limit how many larger pages they send at once.
	pageSize = 500
	// longestDiskDelay is the longest time between two attempts to store the cursor.
	longestDiskDelay = 30 * time.Second
)

// follower reads entries from the nodes, delivers them, and records how far it has come.
type follower struct {
	cfg      *Config
	node     *client.Client
	query    api.EntryQuery // without a cursor
	longPoll time.Duration  // for how long a node may keep a request while nothing is new
	cursor   *cursorFile
	catalog  *assets.Catalog
	// deliver and notify return nil when the entry or the notice has arrived. Any error ends the follower.
	deliver func(context.Context, *api.Entry) error
	notify  func(context.Context, *Notice) error

	log         *Logger
	progress    *progress
	measuresLag bool

	hasStarted bool         // the first position is known
	isWaiting  bool         // it has warned that it waits, and has used no page since
	mark       api.LossMark // the losses that the client knew when the present step began
	running    *api.Status  // a status of the running chain; nil until this process has needed and seen one
	end        chainEnd
}

func (f *follower) status(ctx context.Context) (*api.Status, error) {
	return retry(ctx, f, func() (*api.Status, error) { return f.node.Status(ctx) })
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

// reportLoss handles a loss at a checkpoint, and delivers no entry. It is for a follower that is about to fail because an
// asset does not exist: the block that has issued it may be lost.
func (f *follower) reportLoss(ctx context.Context, at Checkpoint) error {
	_, _, err := f.verify(ctx, at, 0)
	if errors.Is(err, errNewLoss) || errors.Is(err, errStaleNode) {
		return nil
	}
	return err
}

func (f *follower) unitOf(ctx context.Context, asset string) (assets.Unit, error) {
	return retry(ctx, f, func() (assets.Unit, error) { return f.catalog.Unit(ctx, asset) })
}

// run delivers the entries after a checkpoint until an error occurs or ctx ends.
func (f *follower) run(ctx context.Context, at Checkpoint) error {
	f.hasStarted = true

	// The client asks all nodes before it takes the answer of one that is not synced, but only if the request is not held.
	var longPoll time.Duration
	for ctx.Err() == nil {
		next, page, err := f.verify(ctx, at, longPoll)
		if err == nil && page != nil {
			next, err = f.advance(ctx, next, page)
		}

		longPoll = 0
		switch {
		case errors.Is(err, errNewLoss):
			continue
		case errors.Is(err, errStaleNode):
			f.wait(ctx, fmt.Errorf("%w, whose first lost height is %d", err, at.Losses[len(at.Losses)-1].FirstHeight))
			continue
		case err != nil:
			return err
		}

		at = next
		if _, isUnsettled := at.unsettledLoss(); page != nil && !isUnsettled {
			longPoll = f.longPoll
		}
	}
	return context.Cause(ctx)
}

// verify begins a step: it compares a checkpoint with the chain, and returns it with the page after it. If a loss
// intervenes, it returns no page, and the checkpoint at which the next step begins.
func (f *follower) verify(ctx context.Context, at Checkpoint, longPoll time.Duration) (Checkpoint, *api.EntryPage, error) {
	f.mark, _ = f.node.LossMark()
	page, refusal := f.nextPage(ctx, at, longPoll)
	if refusal != nil && client.Code(refusal) != api.CodeCursorAhead {
		return at, nil, explain(refusal, at.Cursor)
	}
	losses, err := f.losses(ctx, at)
	if err != nil {
		return at, nil, err
	}

	if refusal != nil {
		at, err = f.afterRefusal(ctx, at, losses, refusal)
		return at, nil, err
	}

	if f.cursor.path == "" {
		f.warnOfLossesAbove(losses.Since(at.Losses), 0)
	}
	at.Losses = losses // none of them has undone what was read, because the chain has the last block of that
	if loss, found := at.unsettledLoss(); found && at.height() >= loss.FirstHeight {
		at, err = f.settle(ctx, at, loss)
		return at, nil, err
	}
	return at, page, nil
}

// advance delivers the page after a checkpoint, as far as the first unsettled loss, and returns the next checkpoint.
func (f *follower) advance(ctx context.Context, at Checkpoint, page *api.EntryPage) (Checkpoint, error) {
	if f.isWaiting {
		f.isWaiting = false
		f.progress.monitor.Succeeded()
	}

	loss, isUnsettled := at.unsettledLoss()
	if isUnsettled && page.Height >= loss.FirstHeight {
		return f.deliverBelow(ctx, at, page, loss)
	}

	end := at.movedTo(page.Next, page.BlockHash)
	if at.UnsureAbove > 0 && !isUnsettled {
		isSure, err := f.hasReachedRunningChain(ctx, page)
		if err != nil {
			return at, err
		}
		if isSure {
			end.UnsureAbove = 0
		}
	}

	end, err := f.deliverPage(ctx, at, page.Entries, end)
	if err != nil {
		return at, err
	}
	f.progress.completeTo(page.CompleteHeight())
	return end, f.measureLag(ctx, page.CompleteHeight())
}

// nextPage returns the entries after a checkpoint, if the chain still has the blocks that were read before.
func (f *follower) nextPage(ctx context.Context, at Checkpoint, longPoll time.Duration) (*api.EntryPage, error) {
	if at.PageEnd == "" {
		return f.read(ctx, at.Cursor, at.BlockHash, longPoll)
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

// deliverPage delivers the entries between two checkpoints. It stores and returns the second.
func (f *follower) deliverPage(ctx context.Context, at Checkpoint, entries []api.Entry, end Checkpoint) (Checkpoint, error) {
	for i := range entries {
		entry := &entries[i]

		// The page's hash is stored before its first entry leaves: a restored chain uses the same ids for other entries.
		beginsTransaction := i == 0 || entry.Position != entries[i-1].Position
		if beginsTransaction {
			end.QuietFrom = entry.Height + 1
			within := end
			within.Cursor = entry.Position
			within.PageEnd = end.Cursor
			within.UnsureAbove = at.UnsureAbove
			if err := f.store(ctx, within); err != nil {
				return end, err
			}
		}

		if err := f.deliverOrSkip(ctx, entry); err != nil {
			return end, err
		}
	}
	return end, f.store(ctx, end)
}

func (f *follower) deliverOrSkip(ctx context.Context, entry *api.Entry) error {
	if slices.Contains(f.cfg.Skips, entry.ID) {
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

// store waits until the disk takes a checkpoint: a follower that exits would repeat a transaction at each restart. Each
// attempt writes a new file, so none relies on a failed fsync.
func (f *follower) store(ctx context.Context, at Checkpoint) error {
	for delay := firstDelay; ; delay = min(2*delay, longestDiskDelay) {
		err := f.cursor.store(at)
		if err == nil {
			f.progress.monitor.Succeeded()
			return nil
		}

		f.progress.failed(err)
		f.log.warn("failed to store the cursor", fmt.Sprintf("%v; the file keeps its position; trying again in %s", err, delay))
		if !pause.For(ctx, delay) {
			return context.Cause(ctx)
		}
	}
}

// read asks for the page at a cursor. Unless blockHash is zero, the node compares it with the block before the cursor.
func (f *follower) read(ctx context.Context, cursor string, blockHash chain.Hash, longPoll time.Duration) (*api.EntryPage, error) {
	query := f.query
	query.Cursor = cursor
	query.BlockHash = blockHash

	page, err := retry(ctx, f, func() (*api.EntryPage, error) { return f.node.WaitEntries(ctx, query, longPoll) })
	if err != nil {
		return nil, err
	}
	if page.Next == "" || page.BlockHash.IsZero() {
		return nil, fmt.Errorf("%s sent a page without a position: is it a posnet node?", f.node.Address())
	}
	return page, nil
}

// retry repeats a call for as long as no node answers. It warns at the first failure, and after each --timeout.
func retry[T any](ctx context.Context, f *follower, call func() (T, error)) (T, error) {
	hasWarned := false
	warn := func(err error) {
		hasWarned = true
		f.log.warn("no node is reachable", fmt.Sprintf("%v; trying again", advice.AddTo(err)))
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
		if err == nil && !f.isWaiting { // a node that is out of sync answers too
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

// explain says what to do if no node has the blocks at a cursor any more.
func explain(err error, cursor string) error {
	if client.Code(err) == api.CodePruned {
		return advice.ForOldBlocks(fmt.Errorf("stopped at position %s, so that no entry is skipped: %w", cursor, err), "")
	}
	return err
}
