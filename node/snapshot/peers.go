package snapshot

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/internal/fetch"
)

// peerScore is the record of a peer. Of peers that are equal otherwise, the one that was asked for nothing but offers for the
// longest time has the highest priority.
type peerScore struct {
	fetch.Score
	asked time.Duration // when it was last asked
	quick bool          // its last headers came within quickAnswer

	offer        *Offer
	offering     bool           // it is being asked for its offer
	offered      time.Duration  // when it last made one
	backsHeight  bool           // it offered the height when that was chosen
	waitingSince time.Duration  // for a height that it offers to be tried
	penalty      fetch.CoolDown // of its offers, which do not count meanwhile

	gaveManifest  bool          // of the height
	manifestAfter time.Duration // when to ask for it again
}

const quickAnswer = time.Second

func (e *Engine) newScore() *peerScore {
	return &peerScore{Priority: -int64(e.now), asked: -requestInterval, offered: -offerInterval, waitingSince: e.now}
}

func (e *Engine) score(peer string) *peerScore { return e.tracker.Score(peer, e.now) }

// mayAsk reports whether a peer may be asked now.
func (e *Engine) mayAsk(s *peerScore) bool { return s.Free(e.now) && e.now >= s.asked+requestInterval }

// pick chooses the peer to ask for something, of those that are able to bring it: none while those that are being asked may still
// bring it in time.
func (e *Engine) pick(k Kind, index uint64, able func(*peerScore) bool) (peer string, ok bool) {
	others := e.tracker.Wanted(asksFor(k, index))
	if len(others) > 0 && !e.needsHedge(others) {
		return "", false
	}
	free := func(s *peerScore) bool {
		isAsked := slices.ContainsFunc(others, func(q *Request) bool { return q.Peer == s.Peer })
		return s.Free(e.now) && !isAsked && able(s)
	}
	// A quick peer is waited for rather than new names tried, of which there may be any number. Chunks need all the peers there are.
	quick := k != AskChunk && slices.ContainsFunc(e.peers, func(p Peer) bool { s := e.score(p.ID); return s.quick && free(s) })
	p, ok := fetch.Choose(e.peers, e.now, func(p Peer) *fetch.Score {
		if s := e.score(p.ID); (s.quick || !quick) && e.mayAsk(s) && free(s) {
			return &s.Score
		}
		return nil
	})
	return p.ID, ok
}

// needsHedge reports whether the requests for something are late, and one more peer should be asked. It ends those that are in the way.
func (e *Engine) needsHedge(rivals []*Request) bool {
	isSilent := !slices.ContainsFunc(rivals, func(q *Request) bool { return q.Received > 0 })
	if e.now-rivals[0].Asked < hedgeAfter || (isSilent && len(rivals) > 1) {
		return false
	}
	slower, askAnother := e.tracker.Compare(rivals, e.now)
	for _, q := range slower {
		e.coolDown(e.score(q.Peer))
	}
	return askAnother
}

// cancelRivals ends the requests for something that has arrived. Peers that had the time to bring it cool down.
func (e *Engine) cancelRivals(k Kind, index uint64) {
	for _, q := range e.tracker.Cancel(asksFor(k, index)) {
		if e.now-q.Asked >= hedgeAfter {
			s := e.score(q.Peer)
			s.Failures += 3 // the first cool-downs are shorter than the time that each of its requests costs
			e.coolDown(s)
		}
	}
}

// asksFor matches the requests of a kind, and of an index where they have one.
func asksFor(k Kind, index uint64) func(*Request) bool {
	return func(q *Request) bool { return q.Kind == k && q.Index == index }
}

// ask sends a request, unless too many have no answer yet.
func (e *Engine) ask(peer string, r Request) {
	if len(e.tracker.Requests) >= MaxRequests {
		return
	}
	s, timeout := e.score(peer), requestTimeout
	if r.Kind == AskChunk || r.Kind == AskBlock {
		timeout = partTimeout
	}
	s.asked = e.now
	if r.Kind == AskOffer {
		s.offering = true
	} else {
		s.Priority = -int64(e.now)
	}
	e.tracker.Open(&r, peer, e.now, timeout)
	e.cfg.Ports.Ask(r)
}

// coolDown skips a peer for a while.
func (e *Engine) coolDown(s *peerScore) {
	s.Fail(e.now, firstCoolDown, maxCoolDown)
	s.quick = false
}

// blame reports a peer. Its earlier answers stay: each was checked.
func (e *Engine) blame(peer string, err error) {
	e.cfg.Ports.Blame(peer, err)
	s := e.score(peer)
	s.Failures += 4
	e.coolDown(s)
	s.offer = nil
	e.tracker.Cancel(func(q *Request) bool { return q.Peer == peer })
}

// errIncomplete: a peer brought less than it claims to have. It may be an honest one, so it cools down and is not blamed.
var errIncomplete = errors.New("it brought less than it claims to have")

// answered puts an answer where it belongs.
func (e *Engine) answered(came time.Duration, id RequestID, a Answer, err error) {
	q, ok := e.tracker.Close(id, e.now)
	if !ok {
		return
	}
	s := e.score(q.Peer)
	if q.Kind == AskOffer {
		s.offering, s.offered = false, e.now
	}
	if q.Cancelled {
		return
	}
	if q.Kind == AskManifest && errors.Is(err, chain.ErrTooLarge) {
		if !s.gaveManifest && q.Height == e.height { // otherwise the request has only kept the state
			e.refuseTooLarge(s, 0)
		}
		return
	}
	empty := a.Part == nil && len(a.Headers) == 0
	if err != nil || empty {
		e.coolDown(s)
		if q.Kind != AskOffer {
			s.offer = nil // it may be out of date
		}
		return
	}
	isRepeated := q.Kind == AskManifest && s.gaveManifest
	switch q.Kind {
	case AskOffer:
		s.offer, err = DecodeOffer(a.Part)
	case AskHeaders:
		err = e.headed(q, a.Headers)
	case AskManifest:
		err = e.manifest(q, a.Part)
	case AskChunk:
		err = e.chunk(q, a.Part)
	case AskBlock:
		err = e.block(a.Part)
	}
	switch {
	case errors.Is(err, errIncomplete):
		e.coolDown(s)
	case err != nil:
		e.blame(q.Peer, fmt.Errorf("asked for %s of height %d: %w", q.Kind, q.Height, err))
	case q.Kind == AskHeaders:
		s.quick = came-q.Asked <= quickAnswer
		fallthrough
	case q.Kind != AskOffer && !isRepeated: // an offer proves nothing, nor does a manifest again
		s.Failures = 0
	}
}
