// Package round says what is asked of a system in one round, the same of each.
package round

import (
	"fmt"
	"time"

	"github.com/posnet/posnet/hack/bench/internal/proc"
)

// Setup is one round of one system.
type Setup struct {
	// Exe is the system's program. posnet takes Dir, Records and an empty Exe from its workspace.
	Exe string
	// Dir is an empty directory on a disk for the network's data; the caller
	// removes it. Records is where processes are remembered and write their logs.
	Dir, Records string
	// Validators is how many nodes there are; all of them vote with equal power.
	Validators int
	// Hosts are those of CometBFT's validators; none means loopback.
	Hosts []proc.Host
	// Idle is how many transactions are sent one at a time; 0 leaves it out.
	Idle int
	// Warmup and Duration are of each load; what happens in the warm-up is not
	// counted.
	Warmup, Duration time.Duration
	// Rate is how many transactions are offered in a second at the peak; 0 is as
	// many as are taken.
	Rate int
	// InFlight is how many transactions are under way at most at the peak: sent, and not yet seen in a block.
	InFlight int
	// Tell shows progress: one line that the next one replaces.
	Tell func(text string)
}

// Tellf is Tell with a format.
func (s Setup) Tellf(format string, args ...any) { s.Tell(fmt.Sprintf(format, args...)) }
