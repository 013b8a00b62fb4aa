package warnings

import (
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/replica"
)

// copiesMemory is for how long the warning outlasts the last sign of a second copy, which dials with growing pauses.
const copiesMemory = time.Minute

// Copies remembers the validator that was last seen to run twice. Any goroutine may use it.
type Copies struct {
	Uptime func() time.Duration

	last   atomic.Pointer[sighting]
	halted atomic.Bool // at the last check of the [Monitor]
}

type sighting struct {
	key chain.PublicKey
	at  time.Duration
}

// Note records that two processes have a node key.
func (c *Copies) Note(key chain.PublicKey) { c.last.Store(&sighting{key, c.Uptime()}) }

// ChainHasHalted reports whether a block is long overdue, in which case the network listens to both copies.
func (c *Copies) ChainHasHalted() bool { return c.halted.Load() }

// describe returns the warning, or "".
func (c *Copies) describe(v *replica.View) string {
	last := c.last.Load()
	if last == nil || c.Uptime()-last.at > copiesMemory {
		return ""
	}
	i, isMember := v.Set.ByPeer(last.key)
	if !isMember {
		return ""
	}
	return "two processes run validator " + v.Set.At(i).Address.String() + ", which loses stake if both sign. " +
		"Its owner must stop one now, and disable its service: see docs/troubleshooting.md#twocopies"
}
