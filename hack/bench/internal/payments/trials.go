package payments

import (
	"cmp"
	"context"
	"time"

	"github.com/posnet/posnet/hack/bench/internal/wan"
)

// owners is the number of validators, each on a host of its own.
const owners = 4

var (
	near    = wan.Link{}
	distant = wan.Link{Delay: 40 * time.Millisecond}
	slow    = wan.Link{Delay: 40 * time.Millisecond, BitsPerSecond: 10e6}
	lossy   = wan.Link{Delay: 40 * time.Millisecond, Loss: 0.01}
)

// bytesTrial is the key of the trial that gives the size of a payment.
const bytesTrial = "40ms/batches"

// trial is a load over a link. It has callers, a rate or batches.
type trial struct {
	key, title string
	link       wan.Link
	congestion wan.Congestion // "": CUBIC

	callers int // each waits for its payment before it makes the next
	rate    int // payments a second, at random times
	batch   int // payments that are sent together; the latency is that of the whole batch

	length  int  // in multiples of the settings' duration
	rolling bool // the load lasts for a rolling restart instead
}

// trials end with the lossy link, on which the connections slow down for some time.
var trials = []trial{
	{key: "unlimited/1", title: "unlimited, 1 at once", link: near, callers: 1, length: 1},
	{key: "unlimited/100", title: "unlimited, 100 at once", link: near, callers: manyCallers, length: 1},

	{key: "40ms/1", title: "40 ms, 1 at once", link: distant, callers: 1, length: 2},
	{key: "40ms/random", title: "40 ms, 20 a second", link: distant, rate: steadyRate, length: 2},
	{key: "40ms/rolling", title: "40 ms, 20 a second, rolling restart", link: distant, rate: steadyRate, rolling: true},
	{key: "40ms/100", title: "40 ms, 100 at once", link: distant, callers: manyCallers, length: 2},
	{key: bytesTrial, title: "40 ms, batches of 150", link: distant, batch: 150, length: 2},
	{key: "40ms/1000", title: "40 ms, batches of 1,000", link: distant, batch: 1000, length: 2},

	{key: "40ms-10mbit/1", title: "40 ms, 10 Mbit/s, 1 at once", link: slow, callers: 1, length: 1},
	{key: "40ms-10mbit/100", title: "40 ms, 10 Mbit/s, 100 at once", link: slow, callers: manyCallers, length: 2},
	{key: "40ms-10mbit/batches", title: "40 ms, 10 Mbit/s, batches of 500", link: slow, batch: 500, length: 4},

	{key: "cubic/100", title: "40 ms, 1 % loss, CUBIC, 100 at once", link: lossy, callers: manyCallers, length: 2},
	{key: "cubic/1000", title: "40 ms, 1 % loss, CUBIC, batches of 1,000", link: lossy, batch: 1000, length: 4},
	{key: "bbr/100", title: "40 ms, 1 % loss, BBR, 100 at once", link: lossy, congestion: wan.BBR, callers: manyCallers, length: 2},
	{key: "bbr/1000", title: "40 ms, 1 % loss, BBR, batches of 1,000", link: lossy, congestion: wan.BBR, batch: 1000, length: 4},
}

// trials returns those that the job's system runs with the job's congestion control.
func (j linksJob) trials() []trial {
	var own []trial
	for _, t := range trials {
		if cmp.Or(t.congestion, wan.CUBIC) == j.Congestion && t.suits(j.System) {
			own = append(own, t)
		}
	}
	return own
}

func (t trial) suits(system string) bool {
	switch system {
	case systemThis:
		return true
	case systemOther:
		return t.batch > 0 // only batches are the same load for every build, whatever its client can do
	default:
		// CometBFT's load has no batches, and its transactions are smaller, which would flatter it on a slow link.
		return t.batch == 0 && (t.link == distant || t.link == lossy)
	}
}

// meanwhile returns what runs beside the load. The load ends with it.
func (t trial) meanwhile(v validators, unit time.Duration) func(context.Context) error {
	if t.rolling {
		return func(ctx context.Context) error { return restartInTurn(ctx, v) }
	}
	return pause(time.Duration(t.length) * unit)
}
