package recovery

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/stake"
)

// survey is what the reports of several nodes show together.
type survey struct {
	reports []*Report
	top     []*Report // those with the highest block

	genesis chain.Hash
	height  uint64     // at which the chain has halted
	parent  chain.Hash // the block below it
	state   *State

	known    []*Record // that any of the nodes has adopted
	inEffect *Record   // the last one on which the final blocks depend, or nil
}

func newSurvey(reports []*Report) (*survey, error) {
	if len(reports) == 0 {
		return nil, errors.New("no node has reported")
	}
	highest := slices.MaxFunc(reports, func(a, b *Report) int { return cmp.Compare(a.Height, b.Height) })
	if highest.Height == 0 {
		return nil, errors.New("none of these nodes has a block, so there is no chain to continue")
	}
	state, err := highest.state()
	if err != nil {
		return nil, err
	}

	s := &survey{reports: reports, genesis: highest.Genesis, height: highest.Height + 1, parent: highest.Block, state: state}
	for _, r := range reports {
		if err := s.add(r); err != nil {
			return nil, fmt.Errorf("the node of %s: %w", r.Address, err)
		}
	}
	return s, nil
}

func (s *survey) add(r *Report) error {
	if r.Genesis != s.genesis {
		return fmt.Errorf("it has the genesis hash %s, and another node has %s", r.Genesis.Short(), s.genesis.Short())
	}
	list, err := NewList(r.Records)
	if err != nil {
		return err
	}
	for _, record := range list.All() {
		if s.find(record.ID) == nil {
			s.known = append(s.known, record)
		}
	}
	if r.Height+1 < s.height {
		return nil
	}

	if r.Block != s.parent {
		return fmt.Errorf("its block %d is %s, and that of another node is %s: name only nodes of one branch",
			r.Height, r.Block.Short(), s.parent.Short())
	}
	s.top = append(s.top, r)
	if record := s.find(r.InEffect); record != nil && s.follows(record, s.inEffect) {
		s.inEffect = record
	}
	return nil
}

func (s *survey) find(fingerprint chain.Hash) *Record {
	return (&List{all: s.known}).Find(fingerprint)
}

// pathTo lists a record and those that it follows, oldest first. r may be nil.
func (s *survey) pathTo(r *Record) (path []*Record) {
	for ; r != nil; r = s.find(r.Previous) {
		path = slices.Insert(path, 0, r)
	}
	return path
}

// follows reports whether earlier is nil, or on the path to r.
func (s *survey) follows(r, earlier *Record) bool {
	return earlier == nil || slices.Contains(s.pathTo(r), earlier)
}

// reportOf returns the report of a validator's own node, or nil.
func (s *survey) reportOf(a chain.Address) *Report {
	for _, r := range s.reports {
		if r.Address == a {
			return r
		}
	}
	return nil
}

// whyLost returns why the validator of a report cannot be a survivor, or "".
func (s *survey) whyLost(r *Report) string {
	longest := &List{path: s.pathTo(s.inEffect)}
	if r.Lost == "" && longest.CheckChain(r.InEffect, r.Height, r.Block) != nil {
		return "its blocks are of another branch than those of the other nodes"
	}
	return r.Lost
}

// isHeard reports whether some node hears a validator.
func (s *survey) isHeard(a chain.Address) bool {
	return slices.ContainsFunc(s.reports, func(r *Report) bool {
		return slices.ContainsFunc(r.Online, func(o Online) bool { return o.Address == a })
	})
}

// lock is a quorum of prevotes for a block of the halted height.
type lock struct {
	prevotes *chain.Certificate // nil: there is none
	previous *Record            // the last record before them, under which they were signed if it is pending; or nil
}

// highestLock returns the lock that a record without the lost validators must carry.
//
// If all other validators have reported, their own locks are enough, and one of them has the block. Otherwise every
// quorum of prevotes that a node has seen counts, because a validator that has not reported may be locked on it.
func (s *survey) highestLock(lost map[chain.Address]bool) lock {
	halted, _ := s.state.halted(s.genesis, s.height, s.inEffect)
	allReported := !slices.ContainsFunc(validatorsOf(halted), func(v chain.RecoveryValidator) bool {
		return !lost[v.Address] && s.reportOf(v.Address) == nil
	})

	highest := lock{previous: s.inEffect}
	for _, previous := range s.possiblePredecessors() {
		set, domain := s.state.halted(s.genesis, s.height, previous)
		for _, c := range s.claimedLocks(set, lost, allReported) {
			isHigher := highest.prevotes == nil || c.Round > highest.prevotes.Round
			if isHigher && c.Height == s.height && set.VerifyPrevotes(domain, c) == nil {
				highest = lock{prevotes: c, previous: previous}
			}
		}
	}
	return highest
}

// possiblePredecessors lists the record in effect, which may be nil, and the records after it under which validators may
// have voted in the halted height.
func (s *survey) possiblePredecessors() []*Record {
	records := []*Record{s.inEffect}
	for _, r := range s.known {
		if r != s.inEffect && r.Governs(s.height) && s.follows(r, s.inEffect) {
			records = append(records, r)
		}
	}
	return records
}

// claimedLocks lists the prevotes of the reports as certificates of a set. They are not verified.
func (s *survey) claimedLocks(set *stake.Set, lost map[chain.Address]bool, onlyOwn bool) (claims []*chain.Certificate) {
	for _, r := range s.top {
		if len(r.Lock) > 0 && !lost[r.Address] {
			claims = append(claims, certificateOf(r.Lock, set))
		}
		if len(r.Prevotes) > 0 && !onlyOwn {
			claims = append(claims, certificateOf(r.Prevotes, set))
		}
	}
	for _, r := range s.known {
		if r.Carries(s.height) && !onlyOwn {
			claims = append(claims, r.Carried)
		}
	}
	return claims
}

// certificateOf puts the signatures of votes into a certificate for the first vote. It leaves out those of strangers.
func certificateOf(votes []chain.SignedVote, set *stake.Set) *chain.Certificate {
	signatures := map[chain.Address]chain.Signature{}
	for _, v := range votes {
		signatures[v.Validator] = v.Signature
	}

	first := votes[0].Vote
	c := &chain.Certificate{Height: first.Height, Round: first.Round, BlockHash: first.BlockHash}
	c.Signers = make([]byte, (set.Len()+7)/8)
	for i := range set.Len() {
		if signature, voted := signatures[set.At(i).Address]; voted {
			c.Signers[i/8] |= 1 << (i % 8)
			c.Signatures = append(c.Signatures, signature)
		}
	}
	return c
}

// How far the first round of a record is above the highest one that its members have reached.
const (
	haltedMargin  = 2  // a member may enter one more round with the votes that it has
	runningMargin = 50 // a quorum votes under an earlier record without result, and rounds pass until owners adopt this one
)

// maxClaimedLead is how many rounds a member that is only heard is believed to be ahead. Otherwise it could prevent every
// plan by claiming a high round. If it is further ahead, it refuses the record, and the next plan has its report.
const maxClaimedLead = 50

// firstRound returns a round in which no member has signed, and that is above those of earlier records.
func (s *survey) firstRound(members []chain.RecoveryValidator, carried *chain.Certificate) uint64 {
	isMember := func(a chain.Address) bool {
		return slices.ContainsFunc(members, func(m chain.RecoveryValidator) bool { return m.Address == a })
	}

	var highest, claimed uint64
	margin := uint64(haltedMargin)
	for _, r := range s.top {
		if isMember(r.Address) {
			highest = max(highest, r.Round)
		}
		for _, other := range r.Online {
			if isMember(other.Address) {
				claimed = max(claimed, other.Round)
			}
		}
		if r.HasQuorum {
			margin = runningMargin
		}
	}
	for _, r := range s.known {
		if r.isPendingAt(s.height) {
			highest = max(highest, r.Round)
		}
	}
	if carried != nil {
		highest = max(highest, carried.Round)
	}

	highest = min(highest, chain.MaxRound)
	return max(highest, min(claimed, highest+maxClaimedLead)) + margin
}

// stakersOf returns the stakers of a validator, if a report has them.
func (s *survey) stakersOf(a chain.Address) ([]chain.Address, bool) {
	for _, r := range s.top {
		for _, entry := range r.Stakers {
			if entry.Validator == a {
				return entry.Stakers, true
			}
		}
	}
	return nil, false
}
