// Package consensus decides one block per height: two-phase voting with locks,
// after Buchman, Kwon, Milosevic, "The latest gossip on BFT consensus"
// (arXiv:1807.04938), Algorithm 1, with the winner of the stake lottery as the
// proposer of a round.
//
// # A core that only computes
//
// [Core.Step] takes one [Event] (a verified message, a timer that fired, the
// outcome of an effect) and returns the [Effect]s that follow, in order. It
// reads no clock, opens no file, sends nothing and keeps no goroutine, so a
// simulator drives exactly the code that runs in production.
//
// # The loop that drives it
//
// The driver owns the disk, the signer, the timers and the network. Package replica is the real one. Without its errors, and
// its batching of writes, it is this loop:
//
//	core := consensus.New(cfg)
//	queue := []Event{Begin{Rules: rules, Recovered: fromTheLog}}
//	for {
//		if len(queue) == 0 {
//			queue = append(queue, <-inbox) // a verified message, TimedOut or Work
//		}
//		event := queue[0]
//		queue = queue[1:]
//
//		for _, effect := range core.Step(event) {
//			switch e := effect.(type) {
//			case Persist:
//				appendAndSync(e.Record)
//			case SignVote:
//				queue = append(queue, VoteReceived{signAndBroadcast(e)})
//			case SignProposal:
//				queue = append(queue, ProposalReceived{signAndBroadcast(e)})
//			case Build:
//				queue = append(queue, Built{e.Height, e.Round, buildFromThePool()})
//			case Execute:
//				queue = append(queue, Executed{core.Height(), e.Hash, execute(e.Block)})
//			case SetTimer:
//				after(e.After, func() { inbox <- TimedOut{e.Timer} })
//			case Decide:
//				commit(e.Block, e.Certificate)
//				queue = append(queue, Begin{Rules: rulesOfTheNextHeight()})
//			case Send, Report, Halt:
//				// Send a peer what it lacks, publish evidence, or stop signing.
//			}
//		}
//	}
//
// The driver performs effects strictly in order. After a [Persist] it continues
// only when the record is durable: what follows may leave the node and must
// never be contradicted after a crash. [SignVote] and [SignProposal] pass the
// signer, which makes its own record durable before it returns a signature.
// [Execute] and [Build] come back as events, so that no step blocks on them.
//
// # Trust
//
// Votes and proposals enter only as [Vote] and [Proposal], which only
// [VerifyVote] and [VerifyProposal] can make: signature, membership and the
// lottery have been checked. A validator may still sign anything, so each rule
// needs more than two thirds of the stake.
//
// # The startup listening phase
//
// A core that has just started signs nothing until it has received the vote
// states of validators that, with itself, hold more than two thirds of the
// stake, none of them at a later height. If a vote of its own key turns up that
// its signer does not know, another process signs with the key, and the core
// halts ([Halt]). Responses count in later heights too, and a node that becomes a
// validator later must have listened like any other.
//
// # Bounds
//
// Whatever verified messages arrive, a core holds eight blocks, the two newest
// rounds of each validator above its own, 64 rounds below, and two different
// votes of a validator for one slot. There is always room for the block of the
// current round.
package consensus
