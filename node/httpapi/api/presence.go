package api

// Present reports whether the node of a validator is there, even if it is too far behind to vote. A validator that is
// present is not lost. Only one that is Online counts towards a quorum of votes.
func (v *Validator) Present() bool { return v.Online || v.Trailing }

// HearsQuorum reports whether the node hears validators with more than two thirds of the stake, including those that
// are behind. Such a node is not cut off from the chain, although the chain may have halted.
func (s *Status) HearsQuorum() bool {
	heard := s.OnlineStake + s.TrailingStake
	return 3*heard > 2*s.TotalStake
}
