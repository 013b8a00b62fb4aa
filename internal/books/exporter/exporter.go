package exporter

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/posnet/posnet/internal/books/database"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/pkg/pause"
)

// exporter keeps one schema up to date.
type exporter struct {
	target database.Target
	scope  database.Scope
	// dial returns a client that knows no height. Otherwise it would wait for blocks that a restored chain no longer has.
	dial func() (*client.Client, error)

	checkEvery   time.Duration // from the end of one check to the start of the next
	interval     time.Duration // between requests for new blocks, and before the first attempt after a failure
	staleTimeout time.Duration // with a node that may be cut off; 0: defaultStaleTimeout
	pageSize     int           // entries or balances in one request

	log     *slog.Logger
	metrics *metrics

	// These fields outlast a session.
	hadBooks   bool             // the schema has had books, so this process creates none
	version    database.Version // of the books as this process has last seen them
	needsCheck bool             // no check has begun since it found another version
	backend    database.Backend // of the last connection
	clockDrift uint64           // of the chain, in milliseconds; 0 until it is read
	retries    retries
}

// run starts one session after the other, until ctx ends or an error is fatal.
func (e *exporter) run(ctx context.Context) error {
	for {
		err := e.runSession(ctx)
		if ctx.Err() != nil {
			return nil //nolint:nilerr // the end of ctx has caused the error
		}
		if errors.Is(err, errStepDown) {
			e.log.Info("the node has no quorum, so another exporter may take over", "schema", e.target.Schema)
			pause.For(ctx, handoverPolls*e.interval)
			continue
		}
		if e.isFatal(err) {
			return err
		}
		e.backOff(ctx, err)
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

	if err := books.EndAbandoned(ctx, e.backend); err != nil {
		return err
	}
	defer func() { e.backend = books.Backend() }()

	s := &session{exporter: e, node: node, books: books}
	if err := s.open(ctx); err != nil {
		return err
	}
	for {
		if err := s.step(ctx); err != nil {
			return err
		}
		e.succeeded()
		if s.checkIsDue() {
			continue
		}
		if s.mustStepDown() {
			return errStepDown
		}
		pause.For(ctx, e.interval)
	}
}
