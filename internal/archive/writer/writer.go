// Package writer keeps an archive up to date from the HTTP API of nodes.
//
// A writer has no state of its own. A session lists the archive, and continues after the block that the last name gives.
// It verifies that each block follows the one before and is final, but executes none, and cannot decrypt what it wrote.
// After an error of the bucket, a new session begins. Meanwhile it checks by their names that the earlier objects still exist,
// and stores again what a node has.
//
//	one session, from the listing to the first error   session.go
//	which node is asked, and what their answers mean   sources.go, source.go, asker.go
//	verifying the next blocks                          cursor.go
//	when blocks are stored                             batch.go, output.go
//	when a snapshot is due, and copying a state        snapshotter.go, snapshotter_scale.go, copy.go
//	other chains, rehearsals, and a living original    branches.go, branches_left.go
//	what the archive lacks, and what nodes must keep   audit.go, coverage.go
//	storing missing blocks                             filler.go
//	a second writer with other recipients              rivals.go
//	the records of desks                               desks.go
//	the status                                         reporter.go, warnings.go
package writer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/node/archive/progress"
	"github.com/posnet/posnet/pkg/pause"
)

// A failed session is followed by the next after firstRetry, which doubles up to lastRetry.
const (
	firstRetry = time.Second
	lastRetry  = 8 * time.Second
)

// Errors that end [Writer.Run], because waiting cannot cure them. So does an [archive.UnknownBranchError].
var (
	ErrNoRecipients = errors.New("the chain is private, and the archive has no recipients")
	ErrEncrypted    = errors.New("the archive is encrypted, and this writer has no recipients")
	ErrOtherChain   = errors.New("the nodes have another chain")
)

// Config is what a [Writer] needs.
type Config struct {
	Archive *archive.Archive
	URL     string // of the archive, for the status
	Nodes   []Node // at least one

	// Desks returns the desks whose records are stored. It is called before each round, and may be nil.
	Desks func() ([]Desk, error)

	// Unencrypted allows an archive without recipients also for a private chain, for records, and after encrypted objects.
	Unencrypted bool
	// Once ends the writer when it has checked the whole archive, and stored every block that a node has and the snapshot
	// that is due, or at the first failure. It is then an error if the context ends before.
	Once bool
	// Reported is the mark that the writer before this one has given to the nodes; zero: unknown.
	Reported progress.Mark
	// LowestFirstHeight is that of the status of the writer before this one; 0: unknown.
	LowestFirstHeight uint64

	// OnProgress is called when the listing was read, and whenever [progress.Status.Mark] or LowestFirstHeight may have
	// changed. It may be nil.
	OnProgress func(progress.Status)
	Monitor    Monitor      // nil: none
	Log        *slog.Logger // nil: none
}

// Monitor learns the result of each attempt to store the next blocks. A failed snapshot does not count.
type Monitor interface {
	Failed(err error)
	Succeeded()
}

// Writer fills one archive.
type Writer struct {
	cfg    Config
	status *reporter
	asker  *asker

	neighbours *neighbours
	left       *leftBranches

	// These outlast a session, so that what has failed is not tried again at once.
	sources    *sources
	copies     *snapshotter
	audit      *audit
	filler     *filler
	rivals     *rivals
	doubtSince time.Time // since when no node has confirmed the end of the chain; zero: one has
}

// New returns a writer that does nothing until it runs.
func New(cfg Config) *Writer {
	cfg.Log = cmp.Or(cfg.Log, slog.New(slog.DiscardHandler))
	w := &Writer{cfg: cfg, status: newReporter(&cfg), asker: &asker{cfg: &cfg}}
	w.neighbours = &neighbours{cfg: &cfg, asker: w.asker, status: w.status}
	w.left = newLeftBranches(&cfg, w.asker, w.status)
	w.sources = newSources(cfg.Nodes, w.asker.probe)
	w.copies = &snapshotter{archive: cfg.Archive, status: w.status}
	w.rivals = &rivals{status: w.status}
	w.audit = &audit{
		cfg: &cfg, inventory: cfg.Archive.NewInventory(), sources: w.sources, copies: w.copies, rivals: w.rivals, status: w.status,
		lowestFirst: cfg.LowestFirstHeight,
	}
	w.filler = &filler{archive: cfg.Archive, asker: w.asker, sources: w.sources, status: w.status, window: firstWindow}
	return w
}

// Status may be called from any goroutine.
func (w *Writer) Status() progress.Status { return w.status.get() }

// Run writes until ctx ends, and then stores the blocks that it has verified. It outlasts failures of nodes and bucket.
// Call it only once.
func (w *Writer) Run(ctx context.Context) error {
	records := &recorder{cfg: &w.cfg, status: w.status}
	if w.cfg.Once {
		if err := w.writeBlocks(ctx); err != nil {
			return err
		}
		return records.round(ctx)
	}

	// No desk may delay a block.
	var following sync.WaitGroup
	defer following.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	following.Go(func() { records.follow(ctx) })
	return w.writeBlocks(ctx)
}

func (w *Writer) writeBlocks(ctx context.Context) error {
	defer w.sources.probes.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	delay, losses := firstRetry, 0
	for {
		before := w.Status().Height
		err := newSession(w).run(ctx)
		isLoss := errors.Is(err, errEmptied) || errors.Is(err, archive.ErrShrunk)
		switch {
		case err == nil:
			return nil
		case ctx.Err() != nil && w.cfg.Once:
			return fmt.Errorf("stopped before the archive had every block: %w", ctx.Err())
		case ctx.Err() != nil:
			return nil
		case errors.Is(err, errListAgain):
			continue
		case isLoss && (!w.cfg.Once || losses == 0): // the next session repairs it
			losses++
			w.audit.restart()
		case w.cfg.Once || isPermanent(err):
			return err
		}

		w.status.fail(err)
		if w.Status().Height > before {
			delay = firstRetry
		}
		if !pause.For(ctx, delay) {
			return nil
		}
		delay = min(2*delay, lastRetry)
	}
}

func isPermanent(err error) bool {
	_, unknownBranch := errors.AsType[*archive.UnknownBranchError](err)
	return unknownBranch || errors.Is(err, ErrNoRecipients) || errors.Is(err, ErrEncrypted) || errors.Is(err, ErrOtherChain)
}
