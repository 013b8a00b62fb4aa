package replica

import (
	"errors"
	"fmt"
	"time"

	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/signer"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/wal"
)

// A full disk pauses a replica: the effect that could not be written, and all
// after it, wait in stalled, and events in queue. To the rest of the network that
// is a slow node. Continuing in order, later, is always safe. Skipping the effect
// would cost liveness: the core requests a vote only once, and without it the
// height may never end.

// reasonDiskFull is the reason in the log, and the same as in the API.
const reasonDiskFull = "DiskFull"

// noSpace reports whether an error means a full disk: nothing was written, and the
// call may be repeated.
func noSpace(err error) bool {
	return errors.Is(err, store.ErrNoSpace) || errors.Is(err, signer.ErrNoSpace) || errors.Is(err, wal.ErrNoSpace)
}

// writeFailed reports whether a write failed. On a full disk it pauses the replica until there is space; after any other error the
// replica stops.
func (r *Replica) writeFailed(doing string, err error) bool {
	if err == nil {
		return false
	}
	if !noSpace(err) {
		r.fail(fmt.Errorf("%s: %w", doing, err))
		return true
	}
	if !r.retrying {
		r.fullAt = r.cfg.Ports.Uptime()
		r.log.Error("disk full: the node pauses until space is free", "reason", reasonDiskFull,
			"doing", doing, "height", r.core.Height(), "error", err)
	}
	r.diskFull = true
	return true
}

// performAll performs effects in order. When the disk is full it keeps the rest for
// later.
func (r *Replica) performAll(effects []consensus.Effect) {
	for i, e := range effects {
		r.perform(e)
		if r.err != nil {
			return
		}
		if r.diskFull {
			r.stalled = effects[i:]
			return
		}
	}
	r.flush()
}

// retryStalled continues after a full disk, if there is space now. It reports
// whether the replica runs.
func (r *Replica) retryStalled() bool {
	if !r.diskFull {
		return true
	}
	// A write that is no effect, as of a fetched block, is repeated by its caller. Only the disk can tell that it would succeed.
	if len(r.stalled) == 0 && !r.cfg.Store.HasSpace() {
		return false
	}

	r.diskFull, r.retrying = false, true
	effects := r.stalled
	r.stalled = nil
	r.drain(effects)
	r.retrying = false
	if !r.diskFull && r.err == nil {
		r.log.Info("disk no longer full", "reason", reasonDiskFull,
			"duration", time.Duration(r.cfg.Ports.Uptime()-r.fullAt)*time.Millisecond)
	}
	return !r.diskFull && r.err == nil
}

// stoppedError is why the replica does not run, or nil.
func (r *Replica) stoppedError() error {
	if r.err == nil && r.diskFull {
		return fmt.Errorf("the node waits for disk space: %w", store.ErrNoSpace)
	}
	return r.err
}
