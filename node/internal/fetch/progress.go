package fetch

import (
	"cmp"
	"slices"
	"time"
)

// An answer may take any time while its bytes arrive, so a large one also crosses a thin link. But a slow answer can have
// either of two causes: the node's own link, or a peer that trickles. Only a second request for the same thing tells them
// apart. If that is no faster, it is cancelled, because it halves the speed of the first.

const (
	// trialTime is for how long the speeds of requests are compared.
	trialTime = 5 * time.Second
	// maxPause caps the time between two trials. A cancelled answer still costs the link what was on its way.
	maxPause = 2 * time.Minute
)

// Expire notes the bytes that have arrived. It cancels the requests for which none have in time, and lists them.
func (t *Tracker[S, R]) Expire(now time.Duration) []R {
	for _, r := range t.Requests {
		c := r.call()
		received := t.received(c.ID)
		if received == c.Received {
			continue
		}
		c.Received = received

		// The answers of a peer share one connection, where each may wait for long behind the others.
		for _, other := range t.Requests {
			if o := other.call(); o.Peer == c.Peer {
				o.Deadline = now + o.timeout
			}
		}
	}
	return t.Cancel(func(r R) bool { return now >= r.call().Deadline })
}

// Compare takes the requests for something that is late, oldest first, and reports whether one more peer should be asked for
// it now. It cancels those that only slow the others down, and lists them.
//
// It never cancels the leader, the request with the most bytes, so nothing that has come far begins again. It keeps one
// other that is over twice as fast: that finishes or takes the lead, even if the leader's bytes are lies.
func (t *Tracker[S, R]) Compare(rivals []R, now time.Duration) (cancelled []R, askAnother bool) {
	if len(rivals) == 0 {
		return nil, true
	}
	leader := slices.MaxFunc(rivals, func(a, b R) int { return cmp.Compare(a.call().Received, b.call().Received) }).call()
	if leader.Received == 0 {
		return nil, true
	}

	isOnTrial := len(rivals) > 1 && now < rivals[len(rivals)-1].call().Asked+trialTime
	if isOnTrial || slices.ContainsFunc(rivals, func(r R) bool { return now < r.call().compareAt }) {
		return nil, false
	}

	fastest := slices.MaxFunc(rivals, func(a, b R) int { return cmp.Compare(a.call().gain(), b.call().gain()) }).call()
	cancelled = t.Cancel(func(r R) bool {
		c := r.call()
		isFaster := c == fastest && c.gain() > 2*leader.gain()
		isRival := slices.ContainsFunc(rivals, func(rival R) bool { return rival.call() == c })
		return isRival && c != leader && c.Received > 0 && !isFaster // one without bytes has its deadline
	})

	var wait time.Duration // none for a single request: the caller may find no peer to ask at this moment
	switch {
	case len(cancelled) > 0:
		wait = min(now-leader.Asked, maxPause)
	case len(rivals) > 1:
		wait = trialTime
	}
	for _, r := range rivals {
		c := r.call()
		c.compared, c.compareAt = c.Received, now+wait
	}
	return cancelled, len(cancelled) == 0
}

// gain is how many bytes have arrived since the last comparison.
func (c *Call) gain() int { return c.Received - c.compared }
