package statement

import (
	"context"
	"fmt"
	"time"

	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

// settlingTime is how long a block may need to become final, and a node to notice that it has lost its peers.
const settlingTime = time.Minute

// IsCurrent reports whether a node had all final blocks at a moment: it heard a quorum, and was not catching up.
func IsCurrent(m *client.Moment) bool { return m.Synced && m.HearsQuorum() && !m.CatchingUp }

// SeenUntil returns the latest end of a period that the blocks up to the moment's height cover even without a later
// block. It is zero if the moment vouches for none. clockDrift is the chain's parameter, in milliseconds.
func SeenUntil(m *client.Moment, clockDrift uint64) time.Time {
	if !IsCurrent(m) || m.Time.IsZero() {
		return time.Time{}
	}
	return m.Time.Add(-settlingTime - time.Duration(clockDrift)*time.Millisecond)
}

// UnseenEndError means that a period has ended, and that the node may lack its last entries.
type UnseenEndError struct {
	End     api.Timestamp // of the period
	Reached api.Timestamp // the time of the node's last block
	// Wait is how long the node needs until it can vouch for the end. It is 0 if the node is not current.
	Wait time.Duration
}

// Error says how far the node has come, and what to do.
func (e *UnseenEndError) Error() string {
	reached := fmt.Sprintf("the period ended at %s, but the node has only reached %s", e.End, e.Reached)
	if e.Wait > 0 {
		return fmt.Sprintf("%s, and a block of the period may still be on its way: try again in %s", reached, e.Wait)
	}
	return reached + ", and is not known to be current, so entries may be missing: " +
		"ask another node, or try again when this one hears a quorum and has caught up"
}

// balancesAfter reads the present balances for a period that ends at until, which is zero if it has no end. It fails with
// an [*UnseenEndError] if that end has passed, and the node neither has a later block nor is current. hasEnded is false
// if the end is yet to come.
func (r *Reader) balancesAfter(ctx context.Context, q api.BalanceQuery, until time.Time) (_ *api.BalancePage, hasEnded bool, _ error) {
	page, err := r.Node.Balances(ctx, q)
	if err != nil {
		return nil, false, fmt.Errorf("read the balances: %w", err)
	}
	if !page.Time.Before(until) {
		return page, !until.IsZero(), nil
	}

	// A moment vouches only for what is read after it, so the balances are read again.
	moment, err := r.Moment(ctx)
	if err != nil {
		return nil, false, fmt.Errorf("ask whether the node is current: %w", err)
	}
	page, err = r.Node.Balances(ctx, q)
	if err != nil {
		return nil, false, fmt.Errorf("read the balances: %w", err)
	}

	// Behind a load balancer, or after a failover, the balances may be those of a node that lacks the moment's blocks.
	seen := SeenUntil(moment, r.Genesis.Params.ClockDrift)
	if page.Height < moment.Height {
		seen = time.Time{}
	}
	if !page.Time.Before(until) || !seen.Before(until) {
		return page, true, nil
	}

	// A node that is not current may be late because its clock is slow, so the reader's counts too. It can only cause a refusal.
	hasEnded = !moment.Time.Before(until) || (seen.IsZero() && !r.now().Before(until))
	if !hasEnded {
		return page, false, nil
	}

	unseen := &UnseenEndError{End: api.TimeOf(until), Reached: page.Time}
	if !seen.IsZero() {
		unseen.Wait = until.Sub(seen).Truncate(time.Second) + time.Second
	}
	return nil, true, unseen
}

func (r *Reader) now() time.Time {
	if r.Now == nil {
		return time.Now()
	}
	return r.Now()
}
