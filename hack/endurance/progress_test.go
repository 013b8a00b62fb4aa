//go:build unix

package endurance

import (
	"fmt"
	"testing"
	"time"

	"github.com/posnet/posnet/pkg/pause"
)

// batchBlocks is the most blocks that a node fetches with one request: BatchBlocks in node/internal/catchup.
const batchBlocks = 128

// maxExecutions is more than a node needs in one round: it tries its pool, forges a block or executes a draft and a
// proposal, and executes the decided block. Blocks that it fetches to catch up are counted apart.
const maxExecutions = 16

// position is where a process is in the consensus.
type position struct {
	kills                  int64
	commits, height, round float64
}

// scrape is what the metrics of a process show at one moment.
type scrape struct {
	position
	executions, fetched float64 // blocks since its start; a fetched one is counted only after its commit
}

// watchExecutions fails the test if a node executes blocks again and again without advancing. It counts instead of
// timing, and so tells a node that loops from a slow one.
func watchExecutions(a *actor, n *node) {
	var counter executionCounter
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

		err = counter.add(scrape{
			kills:      n.kills.Load(),
			commits:    read("posnet_block_commit_seconds_count"),
			height:     read("posnet_consensus_height"),
			round:      read("posnet_consensus_round"),
			executions: read("posnet_block_execute_seconds_count"),
			fetched:    read("posnet_catchup_blocks_total"),
		})
		if err != nil {
			a.fatalf("%v", err)
		}
	}
}

// stay is the time that a process spends at one position.
type stay struct {
	first, last scrape
	// fetchedBefore is from the scrape before the first, because a scrape does not read all metrics at one instant.
	fetchedBefore float64
}

// check fails if the stay has too many executions, apart from those of so many fetched blocks.
func (s stay) check(fetched float64) error {
	executions := s.last.executions - s.first.executions
	if executions-fetched <= maxExecutions {
		return nil
	}
	return fmt.Errorf("it has executed %v blocks in round %v at height %v, of which at most %v were fetched",
		executions, s.first.round, s.first.height, fetched)
}

// executionCounter limits the executions of one node at each position. A node executes a batch of fetched blocks before
// it counts them. So a stay is allowed a whole batch at first, and is checked again when the real number is known.
type executionCounter struct {
	last  scrape
	stays []stay // those that await their second check, oldest first; the last is the current one
}

func (c *executionCounter) add(now scrape) error {
	hasRestarted := now.kills != c.last.kills || now.executions < c.last.executions
	if hasRestarted {
		*c = executionCounter{}
	}
	previous := c.last
	c.last = now

	// A batch that was executed during a stay has the next commit, and is counted before the one after that.
	for len(c.stays) > 0 && previous.commits >= c.stays[0].first.commits+2 {
		if err := c.stays[0].check(now.fetched - c.stays[0].fetchedBefore); err != nil {
			return err
		}
		c.stays = c.stays[1:]
	}

	if len(c.stays) == 0 || now.position != previous.position {
		c.stays = append(c.stays, stay{first: now, fetchedBefore: previous.fetched})
	}
	current := &c.stays[len(c.stays)-1]
	current.last = now
	return current.check(batchBlocks)
}

func TestFetchedBlocksAreCountedApartFromOtherExecutions(t *testing.T) {
	t.Parallel()
	at := func(commits, executions, fetched float64) scrape {
		return scrape{position{commits: commits}, executions, fetched}
	}
	for name, c := range map[string]struct {
		scrapes []scrape
		fails   bool
	}{
		"16 in a round":         {[]scrape{at(1, 0, 0), at(1, 16, 0), at(3, 18, 0), at(3, 18, 0)}, false},
		"17 in a round":         {[]scrape{at(1, 0, 0), at(1, 17, 0), at(3, 19, 0), at(3, 19, 0)}, true},
		"a round without end":   {[]scrape{at(1, 0, 0), at(1, 17+batchBlocks, 0)}, true},
		"a batch, counted late": {[]scrape{at(1, 0, 0), at(1, 99, 0), at(2, 99, 0), at(3, 100, 0), at(3, 100, 99)}, false},
		"a batch and 17 more":   {[]scrape{at(1, 0, 0), at(1, 67, 0), at(3, 68, 50), at(3, 68, 50)}, true},
		"a kill within a batch": {[]scrape{at(1, 0, 0), at(1, 99, 0), at(3, 3, 0), at(3, 3, 0)}, false},
	} {
		var counter executionCounter
		var err error
		for _, s := range c.scrapes {
			if err = counter.add(s); err != nil {
				break
			}
		}
		if (err != nil) != c.fails {
			t.Errorf("%s: got %v, want a failure: %t", name, err, c.fails)
		}
	}
}
