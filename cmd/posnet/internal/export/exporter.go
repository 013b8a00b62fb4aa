package export

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/export/database"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/pause"
)

// exporter keeps one schema up to date.
type exporter struct {
	target database.Target
	scope  database.Scope
	// dial returns a client that knows no height. Otherwise it would wait for blocks that a restored chain no longer has.
	dial func() (*client.Client, error)

	checkEvery time.Duration // from the end of one check to the start of the next
	interval   time.Duration // between requests for new blocks, and between attempts after a failure
	pageSize   int           // entries or balances in one request

	log     *slog.Logger
	metrics *metrics
}

// run exports until ctx ends, and then returns nil, or until a failure needs a person.
func (e *exporter) run(ctx context.Context) error {
	for {
		err := e.runSession(ctx)
		if ctx.Err() != nil {
			return nil //nolint:nilerr // the end of ctx has caused the error
		}
		if isPermanent(err) {
			return err
		}

		e.metrics.failures.Inc()
		e.log.Warn("the export was interrupted and will resume", "error", err)
		pause.For(ctx, e.interval)
	}
}

// runSession exports over one connection to the database, until something fails.
func (e *exporter) runSession(ctx context.Context) error {
	node, err := e.dial()
	if err != nil {
		return nodeFailure(err)
	}
	defer node.Close()

	books, err := database.Connect(ctx, e.target)
	if err != nil {
		return err
	}
	defer books.Close()

	s := &session{exporter: e, node: node, books: books}
	if err := s.open(ctx); err != nil {
		return err
	}
	for {
		if err := s.step(ctx); err != nil {
			return err
		}
		if !s.checkIsDue() {
			pause.For(ctx, e.interval)
		}
	}
}

// stopError is a failure outside the database that would occur again.
type stopError struct{ error }

func (e stopError) Unwrap() error { return e.error }

func isPermanent(err error) bool {
	_, stops := errors.AsType[stopError](err)
	return stops || database.IsPermanent(err)
}

// nodeFailure classifies an error of the client, and adds what to do. The client retries temporary failures at all nodes
// until its timeout, so every other error is final.
func nodeFailure(err error) error {
	if errors.Is(err, client.ErrCallTimeout) {
		return err
	}

	switch client.Code(err) {
	case api.CodePruned:
		err = fmt.Errorf("no node has the blocks that the export needs next, of those that answered: %w; "+
			"%s; or begin a new export in another --schema", err, cli.AskForOldBlocks)
	case api.CodeCursorAhead:
		err = fmt.Errorf("the chain does not have the blocks that were exported: %w; "+
			"keep this schema for comparison, and begin a new export in another --schema", err)
	}
	return stopError{err}
}
