package request

import "github.com/posnet/posnet/node/chain"

// Threshold is how many approvals are needed in all by an account that lacks some.
func (s *State) Threshold(m chain.Missing) (most uint64) {
	for _, deal := range s.Deals {
		for _, quorum := range deal.agreement {
			if quorum.Account == m.Account && quorum.New == m.New {
				most = max(most, quorum.Threshold)
			}
		}
	}
	return most
}
