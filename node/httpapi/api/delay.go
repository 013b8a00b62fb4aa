package api

// Delay describes, for people, why no transaction becomes final through a node with this status. It is empty if the
// status shows no reason.
func (s *Status) Delay() string {
	if message := s.warning(ReasonRecovering); message != "" {
		return "it waits for a recovery of the chain: " + message
	}
	if message := s.warning(WarningChainHalted); message != "" {
		return "it waits for the chain, which has halted: " + message
	}

	hearsQuorum := s.OnlineStake > 2*(s.TotalStake-s.OnlineStake)
	if message := s.warning(WarningRecoveryDiffers); message != "" && !hearsQuorum {
		return "it waits at a node that hears no quorum: " + message
	}
	if s.Privacy != nil && !hearsQuorum {
		return "it waits at a private node, which passes it on only when it hears a quorum of validators"
	}
	return ""
}

// warning returns the message of the warning with a reason, or "".
func (s *Status) warning(reason string) string {
	for _, w := range s.Warnings {
		if w.Reason == reason {
			return w.Message
		}
	}
	return ""
}
