package consensus

import "github.com/posnet/posnet/node/chain"

// A peer's vote state lacks a message until that has crossed the link. If every such state were answered with another
// copy, the copies would fill a thin link, and new votes would wait behind them. So a node remembers what it has sent to
// whom, and doubles the wait after each copy.
//
// One copy is not enough: a peer discards what it has no room for, and cannot say so. A lost vote halts the height, so
// the wait has a cap.

const (
	// DeclinedRounds is how many rounds of a height a node may decline the proposal of, until it requests it from one peer.
	DeclinedRounds = 4

	// maxDoublings caps the wait between two copies, at 16 times [Core.ResendAfter].
	maxDoublings = 4
	// A copy of a proposal also gets the time that its block takes at slowLink bytes a millisecond (128 kbit/s), up to
	// maxTransfer milliseconds. That may be long, because a lost proposal costs only its round.
	slowLink    = 16
	maxTransfer = 60_000

	// maxVotesSent caps the votes sent to a peer at once; its next vote state shows what is still missing.
	maxVotesSent = 512
	// maxAnswered bounds the peers whose copies are remembered. It is more than a node has connections.
	maxAnswered = 1024
)

// messageID names a proposal or a vote of the open height.
type messageID struct {
	round     uint64
	kind      chain.VoteKind // zero for the proposal
	validator int            // the position of the voter
}

// copies are those of one message that one peer was sent.
type copies struct {
	count  int
	sentAt uint64 // of the last, in Unix milliseconds
}

// sentTo has the messages that a peer was sent, and that its last vote state lacked nevertheless.
type sentTo map[messageID]copies

// resender decides which messages go into the answer to one vote state. What it is not asked about is forgotten: the peer
// has that message, or has declined it and gets it as soon as it requests it.
type resender struct {
	before, after sentTo
	now, delay    uint64
}

// isDue reports whether the peer may be sent a message that it lacks, and that reached this node at some time. transfer
// is how many milliseconds a copy may need for its size.
func (s *resender) isDue(id messageID, received, transfer uint64) bool {
	last, wasSent := s.before[id]
	if !wasSent {
		// The author has sent it to all. If each of n validators passed it on at once, that would be n² copies.
		return s.hasPassed(received, s.delay)
	}
	if _, isKept := s.after[id]; !isKept { // a validator's conflicting votes share their entry
		s.after[id] = last
	}
	return s.hasPassed(last.sentAt, s.delay<<min(last.count, maxDoublings)+transfer)
}

// hasPassed reports whether a wait is over. A clock that was set back ends it.
func (s *resender) hasPassed(since, wait uint64) bool { return s.now < since || s.now-since >= wait }

func (s *resender) noteCopy(id messageID) {
	s.after[id] = copies{count: s.before[id].count + 1, sentAt: s.now}
}

// withoutMemory returns a resender to which every copy is the first.
func (s *resender) withoutMemory() *resender {
	return &resender{after: sentTo{}, now: s.now, delay: s.delay}
}

// appendMissing appends the votes that the peer lacks and may be sent, given the bitmap of those that it has.
func (s *resender) appendMissing(out []chain.SignedVote, t *tally, have []byte) []chain.SignedVote {
	for i, held := range t.votes {
		if i/8 < len(have) && have[i/8]&(1<<(i%8)) != 0 {
			continue
		}
		for _, v := range held {
			id := messageID{round: v.signed.Vote.Round, kind: v.signed.Vote.Kind, validator: i}
			if s.isDue(id, v.received, 0) && len(out) < maxVotesSent {
				s.noteCopy(id)
				out = append(out, v.signed)
			}
		}
	}
	return out
}

func transferTime(p *Proposal) uint64 { return min(uint64(len(p.signed.Block))/slowLink, maxTransfer) }

// newResender begins the answer to a vote state.
func (c *Core) newResender(e PeerState) *resender {
	s := &resender{before: c.sent[e.Peer], after: sentTo{}, now: e.Now, delay: c.ResendAfter()}
	if s.before == nil && len(c.sent) >= maxAnswered {
		clear(c.sent) // most of them have left, and the others get one copy early
	}
	c.sent[e.Peer] = s.after
	return s
}

// noteBroadcast counts the broadcast of this node's proposal as a copy for each peer. In the first rounds it does not: a
// peer that reports the lack of a proposal there has waited for the broadcast, and requests another copy.
func (c *Core) noteBroadcast(p *Proposal) {
	if p.signed.Round < DeclinedRounds {
		return
	}
	//arch:orderless each peer has its own entry
	for _, sent := range c.sent {
		sent[messageID{round: p.signed.Round}] = copies{count: 1, sentAt: p.received}
	}
}

// ResendAfter is for how many milliseconds a message that has reached this node is presumably on its way to all peers too.
// It is a third of the shortest step: of the timeout of proposals, and of those of votes, which are half as long by default.
// It is constant while timeouts grow with the round, so from some round on a lost message arrives within half of a timeout,
// which liveness needs.
func (c *Core) ResendAfter() uint64 {
	p := &c.rules.Params
	return min(p.ProposeTimeout, 2*p.PrevoteTimeout, 2*p.PrecommitTimeout) / 3
}
