package api

import "fmt"

// Delay describes, for people, why no transaction becomes final through a node with this status. It is empty if the
// status shows no reason.
func (s *Status) Delay() string {
	if message := s.warning(ReasonDiskFull); message != "" {
		return "it waits at a node whose disk is full: " + message
	}
	if message := s.warning(ReasonLoopStuck); message != "" {
		return "it waits at a node that hangs: " + message
	}
	if message := s.warning(WarningNotAdmitted); message != "" {
		return "it waits at a private node that cannot pass it on: " + message
	}
	if message := s.warning(ReasonRecovering); message != "" {
		return "it waits for a recovery of the chain: " + message
	}
	if message := s.warning(WarningChainHalted); message != "" {
		return "it waits for the chain, which has halted: " + message
	}
	if s.SkipsBlocks() {
		return "it waits for the end of a recovery: " + DescribeSkip(s.Height, s.Recovery.EmptyBlocksLeft)
	}

	if message := s.warning(WarningRecoveryDiffers); message != "" && !s.HearsQuorum() {
		return "it waits at a node that hears no quorum: " + message
	}
	if s.Privacy != nil && !s.HearsQuorum() {
		return "it waits at a private node, which passes it on only when it hears a quorum of validators"
	}
	return ""
}

// SkipsBlocks reports whether the chain makes the empty blocks that follow a loss. A node that catches up cannot tell.
func (s *Status) SkipsBlocks() bool {
	return s.Recovery != nil && s.Recovery.EmptyBlocksLeft > 0 && !s.CatchingUp
}

// DescribeSkip says, for people, how many empty blocks still follow the block of a height.
func DescribeSkip(height, left uint64) string {
	return fmt.Sprintf("the chain makes empty blocks in place of lost ones, up to block %d (%d left); then payments continue",
		height+left, left)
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
