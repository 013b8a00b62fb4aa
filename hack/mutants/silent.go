package main

import "slices"

// silentForgers is the part of the table for the standings of peers, and the turns that nodes skip.
var silentForgers = slices.Concat(
	judgedBy("node/replica SilentForgers", breaks("Turns return",
		Bug{"silent-includes-slow", "node/replica silentForgers.skips", `a.sentFrameAfter(b, c)`, `(c == 0)`,
			"A validator that is only slow is skipped: it loses the waits in which it catches up, and leaves the set."},
		Bug{"silent-includes-self", "node/replica silentForgers.skips", `a == b.self`, no,
			"A node that has missed a turn votes against its own later blocks."},
		Bug{"silent-includes-relayed", "node/replica silentForgers.noteMissedTurn", `a > 0`, no,
			"A validator that is reached through others is skipped after one late block."},
		Bug{"silent-never-retried", "node/replica silentForgers.beginHeight", `a != b.period`, no,
			"A validator that no quorum reaches directly is skipped permanently."},
		Bug{"silent-after-entering", "node/replica silentForgers.beginHeight", `return !hasPeer(a, b)`, `return false`,
			"A validator that enters the set again is still skipped."},
		Bug{"silent-after-a-relayed-block", "node/replica silentForgers.noteBlockVote", `!hasProposal`, no,
			"A validator whose connection has closed is skipped, although its blocks arrive."},
		Bug{"silent-goes-ahead-alone", "node/replica silentForgers.startTimer", `a < b.halfway`, yes,
			"Beside nodes that wait, a node proposes too soon, and payments take longer than before."},
		Bug{"silent-hurries-next-forger", "node/replica silentForgers.startTimer", `a.After + b`, `a.After`,
			"A round ends before a forger that has waited can propose."},
	)),
	judgedBy("node/sim Outage", breaks("Turns return",
		Bug{"silent-ignores-frames", "node/replica Replica.HandleFrame", `a.noteFrame(b, c)`, `a.noteFrame(chain.PublicKey{}, c)`,
			"A validator that sends late votes is skipped."},
		Bug{"silent-ignores-relayed-blocks", "node/replica Replica.vote", `!a.BlockHash.IsZero()`, no,
			"A validator that only a neighbour reaches is skipped until the next retry."},
		Bug{"silent-is-awaited", "node/replica Replica.Timer", `a.LacksProposal(0)`, no,
			"A validator that is down delays payments at each of its turns."},
	)),
	judgedBy("node/sim/faults CalledFaultTolerant", breaks("The status is true",
		Bug{"trailing-is-a-spare", "node/replica standings.of", `a.trails`, no,
			"Nodes say that one more validator may stop, and the chain halts when one does."},
		Bug{"trailing-counts-itself", "node/replica Replica.Tick", `a.Lag != nil`, no,
			"A node that is behind says that one more validator may stop."},
	)),
)
