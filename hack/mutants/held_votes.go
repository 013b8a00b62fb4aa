package main

import "slices"

// heldVotes is the part of the table for the votes that a slow validator holds back.
var heldVotes = slices.Concat(
	judgedBy("node/replica HeldVotes", breaks("No contradiction",
		Bug{"held-votes-are-overtaken", "node/replica heldVotes.filter", `!a && b == 0`, `b == 0`,
			"A later vote is signed before the held ones: the log lacks the lock and the block that it depends on."},
		Bug{"held-votes-follow-a-proposal", "node/replica heldVotes.filter", `append(append(a, b...), c)`, `append(a, c)`,
			"An own proposal leaves without the held records before it: the validator forgets its lock."},
	)),
	judgedBy("node/sim HeldVotes", breaks("No contradiction",
		Bug{"held-votes-lose-their-records", "node/replica heldVotes.release", `return a`, `return a[len(a)-1:]`,
			"A held vote is signed without its records: after a restart the validator does not know where it stood."},
		Bug{"held-votes-outlive-their-height", "node/replica Replica.begin", `a.held.effects = nil`, `_ = a`,
			"The votes of a decided height are signed in a later one."},
	)),
	judgedBy("node/replica HeldVotes", breaks(slowDisk,
		Bug{"held-votes-that-count", "node/replica heldVotes.noteCertificates", `a.late = 0`, `_ = a`,
			"A validator holds back votes that the forgers use: every block waits for it."},
		Bug{"held-votes-after-catching-up", "node/replica heldVotes.noteCertificates", `a && !b`, `!b`,
			"A restarted validator holds its votes back before it has signed a block: a rollout waits for it in vain."},
		Bug{"held-votes-again-at-once", "node/replica heldVotes.release", `a.b, a.late = nil, 0`, `a.b = nil`,
			"A validator that the chain needs holds back its precommit as well as its prevote."},
		Bug{"held-votes-lost-on-a-full-disk", "node/replica Replica.releaseVotes", `a.SetTimer(b...)`, `func(...any) {}(b)`,
			"A validator whose disk was full at the end of the delay never votes in that height."},
		Bug{"held-votes-displace-on-a-full-disk", "node/replica Replica.releaseVotes", `a.diskFull`, no,
			"The votes take the place of a commit that waits for space."},
		Bug{"held-votes-of-a-fast-disk", "node/replica heldVotes.delay", `a < slowSync`, no,
			"The last validator of a healthy chain misses votes."},
		Bug{"held-votes-of-a-recovered-disk", "node/replica heldVotes.delay", `min(a, b)`, `max(a, b)`,
			"A validator with a fast disk and large blocks stops voting."},
	)),
	judgedBy("node/sim HeldVotes", breaks(slowDisk,
		Bug{"held-votes-never", "node/replica Replica.noteLateVote", `a.Forger == b`, yes,
			"One slow disk delays most payments."},
		Bug{"held-votes-not-after-own-blocks", "node/replica Replica.noteLateVote", `a.Forger == b`, no,
			"A slow validator's own certificate makes it vote again after each of its turns, and payments wait."},
		Bug{"held-votes-never-released", "node/replica Replica.Timer", `a.releaseVotes()`, `func() {}()`,
			"The chain halts when another validator fails, although the slow one runs."},
		Bug{"held-votes-without-end", "node/replica heldVotes.delay", `a >= b+longestPause`, no,
			"A slow validator with little stake signs nothing for hours, and no alert names it."},
	)),
	judgedBy("node/internal/lag", breaks(oneLag,
		Bug{"lag-hidden-after-a-freeze", "node/internal/lag Tracker.Update", `a-b.updated > tolerance`, no,
			"A node that was frozen for an hour is synced for two more seconds."},
		Bug{"lag-flaps", "node/internal/lag Tracker.judge", `a < b.steadyAt`, no,
			"The readiness of a node near the limit changes every few seconds."},
		Bug{"lag-of-a-liar", "node/internal/lag targetHeight", `a.BlockingMinority(b)`, yes,
			"One validator that claims a great height makes every node unready."},
	)),
)

const (
	slowDisk = "A slow disk delays no payer"
	oneLag   = "A node that is behind says so"
)
