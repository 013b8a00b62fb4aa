package stake

import "github.com/posnet/posnet/node/chain"

// Quorum reports whether stake is more than two thirds of total. Both are at
// most [chain.MaxSupply] = 2^60, so three times either fits 64 bits.
func Quorum(stake, total uint64) bool { return 3*stake > 2*total }

// BlockingMinority reports whether stake is more than one third of total: that much
// cannot be all faulty, and without it there is no quorum.
func BlockingMinority(stake, total uint64) bool { return 3*stake > total }

// Quorum reports whether stake is more than two thirds of the set's.
func (s *Set) Quorum(stake uint64) bool { return Quorum(stake, s.Total()) }

// BlockingMinority reports whether stake is more than one third of the set's.
func (s *Set) BlockingMinority(stake uint64) bool { return BlockingMinority(stake, s.Total()) }

// FaultTolerant reports whether the loss of any single validator of those
// online leaves a quorum.
func (s *Set) FaultTolerant(online map[chain.Address]bool) bool {
	there, heaviest := uint64(0), uint64(0)
	for _, v := range s.validators {
		if online[v.Address] {
			there, heaviest = there+v.Stake, max(heaviest, v.Stake)
		}
	}
	return s.Quorum(there - heaviest)
}
