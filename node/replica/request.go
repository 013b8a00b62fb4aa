package replica

import (
	"cmp"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/consensus"
)

// Every peer answers a vote state that lacks a proposal by sending the proposal. A node that is only slow would get each
// block from all of them, and become slower. So its vote state declines the proposal, by claiming to hold it, and the
// node requests it from one peer at a time, by sending that peer the true state.

// requestedRounds is how many rounds of a height have requests. A node in a later round tells all peers what it lacks,
// so liveness does not depend on requests.
const requestedRounds = consensus.DeclinedRounds

// A proposal is requested from so many single peers, and then from all.
const singleRequests = 2

// holder is a peer that has sent a vote for a block.
type holder struct {
	peer string
	key  chain.PublicKey
}

// proposalRequest is how far this node is in obtaining the proposal of one round.
type proposalRequest struct {
	holders []holder // the first peers that sent a vote for a block of the round, at most singleRequests
	due     uint64   // the Uptime of the next request
	sent    int      // requests so far
	asked   holder   // the peer of the last one
}

func (q *proposalRequest) fromAll() bool { return q.sent > singleRequests }

func (q *proposalRequest) isFor(peer string) bool {
	return q.fromAll() || q.sent > 0 && q.asked.peer == peer
}

// noteHolder records that a peer has sent a valid vote. If that is for a block, the peer most likely holds it.
func (r *Replica) noteHolder(peer string, key chain.PublicKey, v *chain.SignedVote) {
	if v.Vote.BlockHash.IsZero() || v.Vote.Round >= requestedRounds {
		return
	}

	q := &r.requests[v.Vote.Round]
	if len(q.holders) == 0 {
		// The forger's own copy may still be on its way. A vote that a peer passes on has waited that long already.
		q.due = r.cfg.Ports.Uptime()
		if i, ok := r.tip.set.ByPeer(key); ok && r.tip.set.At(i).Address == v.Validator {
			q.due += r.core.ResendAfter()
		}
	}
	if h := (holder{peer, key}); len(q.holders) < singleRequests && !slices.Contains(q.holders, h) {
		q.holders = append(q.holders, h)
	}
}

// requestProposals sends the requests that are due. Each has at least the time of a round's proposal step to be answered,
// and more after a halt, when its answer may wait behind the backlog.
func (r *Replica) requestProposals() {
	now := r.cfg.Ports.Uptime()
	for round := range uint64(requestedRounds) {
		q := &r.requests[round]
		if len(q.holders) == 0 || now < q.due || q.fromAll() || !r.core.LacksProposal(round) {
			continue
		}
		if (round == 0 && r.awaitsDraftTxs()) || r.needsNoCopy(round) {
			continue
		}

		q.asked = q.holders[q.sent%len(q.holders)]
		q.sent++
		q.due = now + r.patience(round)/maxDraftWaits
		if !q.fromAll() {
			r.cfg.Ports.Send(q.asked.peer, FrameState, r.voteState(q.asked.peer))
		}
	}
}

// allPeers is the receiver of a broadcast.
const allPeers = ""

// voteState encodes the vote state for a peer, or for allPeers. It declines the proposals that this node lacks, except
// those that it requests from the receiver. It has all of these, because the transport sends only the newest state.
func (r *Replica) voteState(to string) []byte {
	s := r.core.State()
	declines := func(round uint64) bool {
		hasRequests := max(round, s.Round) < requestedRounds
		return (hasRequests && !r.requests[round].isFor(to)) || r.needsNoCopy(round)
	}

	// Peers also send the proposals of rounds that a state does not list.
	first := s.Round
	if s.Round < requestedRounds {
		first = 0
	}
	for ahead := range s.Round - first + 2 {
		round := first + ahead
		at, listed := slices.BinarySearchFunc(s.Rounds, round, compareRound)
		if !listed && len(s.Rounds) < chain.MaxStateRounds && declines(round) {
			s.Rounds = slices.Insert(s.Rounds, at, chain.RoundState{Round: round})
		}
	}
	for i := range s.Rounds {
		s.Rounds[i].Proposal = s.Rounds[i].Proposal || declines(s.Rounds[i].Round)
	}
	return chain.Encode(&s)
}

func compareRound(s chain.RoundState, round uint64) int { return cmp.Compare(s.Round, round) }
