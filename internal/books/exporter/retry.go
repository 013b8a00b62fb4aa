package exporter

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/posnet/posnet/internal/advice"
	"github.com/posnet/posnet/internal/books/database"
	"github.com/posnet/posnet/internal/service/delivery"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/pkg/pause"
)

const (
	// maxDelayIntervals bounds the delay between attempts, which doubles from one interval.
	maxDelayIntervals = 10
	// repeatWarningAfter is the least time between two equal warnings.
	repeatWarningAfter = time.Minute
)

// retries is what the exporter remembers of its failures.
type retries struct {
	delay    time.Duration // before the last attempt; 0 after a success
	warning  string        // the last one in the log
	warnedAt time.Time
}

// nextDelay returns how long to wait after another failure.
func (r *retries) nextDelay(interval time.Duration) time.Duration {
	r.delay = min(max(2*r.delay, interval), maxDelayIntervals*interval)
	return r.delay
}

// shouldLog reports whether a warning belongs in the log, and then remembers it.
func (r *retries) shouldLog(warning string, now time.Time) bool {
	if warning == r.warning && now.Sub(r.warnedAt) < repeatWarningAfter {
		return false
	}
	r.warning = warning
	r.warnedAt = now
	return true
}

// succeeded records that the exporter has made progress, or has nothing to do.
func (e *exporter) succeeded() {
	e.retries.delay = 0
	e.metrics.monitor.Succeeded()
}

// backOff reports a failure, and waits before the next attempt.
func (e *exporter) backOff(ctx context.Context, err error) {
	e.metrics.failures.Inc()
	if e.retries.shouldLog(err.Error(), time.Now()) {
		e.log.Warn("export failed, retrying", "error", err)
	}
	e.metrics.monitor.Failed(err)

	if errors.Is(err, database.ErrTooSlow) {
		e.target = e.target.WithMoreTime()
	}
	delay := e.retries.nextDelay(e.interval)
	if errors.Is(err, client.ErrCallTimeout) {
		delay = max(delay, handoverPolls*e.interval)
	}
	pause.For(ctx, delay)
}

// problemCode classifies a failure for the status. It is empty for nil.
func problemCode(err error) string {
	switch {
	case err == nil:
		return ""
	case errors.Is(err, database.ErrConnect):
		return delivery.ProblemNoDatabase
	}
	return delivery.ProblemOther
}

// isFatal reports whether an error ends [Run]. During a restore, the database, its roles and their privileges
// are missing for a while. An exporter that has had books outlasts that, because after a restart it would begin new ones.
func (e *exporter) isFatal(err error) bool {
	if !e.hadBooks {
		return isPermanent(err)
	}
	_, stops := errors.AsType[stopError](err)
	return stops || errors.Is(err, database.ErrRefused)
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
		cause := fmt.Errorf("no node has the blocks that the export needs next, of those that answered: %w", err)
		err = advice.ForOldBlocks(cause, "; or begin a new export in another --schema")
	case api.CodeCursorAhead:
		err = fmt.Errorf("the chain does not have the blocks that were exported: %w; "+
			"the nodes list no loss that explains it: "+
			"keep this schema for comparison, and begin a new export in another --schema", err)
	}
	return stopError{err}
}
