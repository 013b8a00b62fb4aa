package main

import "slices"

// plans is the part of the table for what a recovery plan must ask before a loss.
var plans = slices.Concat(
	judgedBy("cmd/posnet/internal/recoverycmd CountAsGivenUp", breaks("Recovery",
		Bug{"plan-ignores-stored-blocks", "cmd/posnet/internal/recoverycmd Backup.compare", `!endsWithCarried(a...)`, no,
			"A plan does not name the blocks that only the backup has: owners give up payments that a restore would keep."},
	)),
	judgedBy("cmd/posnet/internal/plugin AdoptGivesUp", breaks("Recovery",
		Bug{"plan-adopts-any-loss", "cmd/posnet/internal/plugin planner.checkAdoption", `a.IsIntended()`, yes,
			"--adopt gives up stored blocks without being told to, also beside a chain that is alive."},
	)),
)
