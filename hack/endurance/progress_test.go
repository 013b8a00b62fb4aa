//go:build unix

package endurance

import (
	"time"

	"github.com/posnet/posnet/node/catchup"
	"github.com/posnet/posnet/node/pause"
)

// maxExecutions is more than a node needs in one round: it tries its pool, forges a block or executes a draft and a
// proposal, and executes the decided block. If it catches up, it executes a batch of blocks before it commits them.
const maxExecutions = 16 + catchup.BatchBlocks

// position is where a process is in the consensus.
type position struct {
	kills                  int64
	commits, height, round float64
}

// watchExecutions fails the test if a node executes blocks again and again without advancing. It counts instead of
// timing, and so tells a node that loops from a slow one.
func watchExecutions(a *actor, n *node) {
	var last position
	var before float64 // the executions when the node was first seen at that position

	for pause.For(a.ctx, 250*time.Millisecond) {
		metrics, err := n.Metrics(a.ctx)
		if err != nil {
			continue // it is down
		}
		read := func(name string) float64 {
			value, ok := metrics[name]
			if !ok {
				a.fatalf("the metric %s is missing", name)
			}
			return value
		}

		executions := read("posnet_block_execute_seconds_count")
		now := position{
			kills:   n.kills.Load(),
			commits: read("posnet_block_commit_seconds_count"),
			height:  read("posnet_consensus_height"),
			round:   read("posnet_consensus_round"),
		}
		if now != last {
			last = now
			before = executions
		}
		if executions-before > maxExecutions {
			a.fatalf("it has executed %v blocks in round %v at height %v, and does not advance",
				executions-before, now.round, now.height)
		}
	}
}
