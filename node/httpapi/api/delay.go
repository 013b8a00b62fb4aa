package api

// Delay describes, for people, why no transaction becomes final through a node with this status. It is empty if the
// status shows no reason.
func (s *Status) Delay() string {
	for _, w := range s.Warnings {
		if w.Reason == WarningChainHalted {
			return "it waits for the chain, which has halted: " + w.Message
		}
	}

	hearsQuorum := s.OnlineStake > 2*(s.TotalStake-s.OnlineStake)
	if s.Privacy != nil && !hearsQuorum {
		return "it waits at a private node, which passes it on only when it hears a quorum of validators"
	}
	return ""
}
