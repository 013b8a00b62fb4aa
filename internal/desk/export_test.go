package desk

import (
	"cmp"
	"context"
	"time"

	"github.com/posnet/posnet/node/chain"
)

// SetLimits replaces the limits that are not 0.
func (d *Desk) SetLimits(open, copies int) {
	d.limits.open = cmp.Or(open, d.limits.open)
	d.limits.copies = cmp.Or(copies, d.limits.copies)
}

// SetRecent sets how many closed requests keep their directories.
func (d *Desk) SetRecent(recent int) { d.limits.recent = recent }

// SetChecks sets how many closed requests a round or a list checks after a loss.
func (d *Desk) SetChecks(checks int) { d.limits.checks = checks }

// SetClockAhead must not be called while the desk works.
func (d *Desk) SetClockAhead(by time.Duration) {
	d.now = func() time.Time { return time.Now().Add(by) }
}

// Settle does what [Desk.Run] does after a start, until each complete request has been tried. It returns the next round.
func (d *Desk) Settle(ctx context.Context) Round {
	w := newWatcher(d)
	for len(d.changed) > 0 {
		w.lookAt(ctx, <-d.changed)
	}
	w.round(ctx)
	d.sender.running.Wait()
	defer d.sender.running.Wait()
	return w.round(ctx)
}

// LookAt does what [Desk.Run] does for one request, until that has been tried.
func (d *Desk) LookAt(ctx context.Context, id chain.Hash) {
	newWatcher(d).lookAt(ctx, id)
	d.sender.running.Wait()
}
