//go:build unix

package endurance

import (
	"time"
)

// disturb causes one fault after the other, until the time is over and everything that the test covers has happened.
func disturb(a *actor, duration time.Duration) {
	faults := []func(){func() { killValidators(a) }}
	for _, victims := range [][]*node{a.validators, {a.follower, a.outpost, a.newcomer}, a.all()} {
		faults = append(faults,
			func() { killOne(a, pick(a, victims...)) },
			func() { pauseOne(a, pick(a, victims...)) },
		)
	}
	a.rand.Shuffle(len(faults), func(i, j int) { faults[i], faults[j] = faults[j], faults[i] })

	began := time.Now()
	for i := 0; i < len(faults) || time.Since(began) < duration || a.unfinished.Load() > 0; i++ {
		for _, n := range a.all() {
			a.must(n.Crashed())
		}
		faults[i%len(faults)]()
		a.awaitBlocks(1 + a.rand.Uint64N(20))
	}
}

func killOne(a *actor, n *node) {
	noteFault(a, "kill", n.Name)
	n.kill(a)
	a.awaitBlocks(a.rand.Uint64N(8))

	a.must(n.Start())
	awaitRecovery(a, n)
}

func pauseOne(a *actor, n *node) {
	noteFault(a, "pause", n.Name)
	a.must(n.Pause())
	a.awaitBlocks(1 + a.rand.Uint64N(8))

	a.must(n.Resume())
	awaitRecovery(a, n)
}

func killValidators(a *actor) {
	noteFault(a, "kill", "all validators")
	for _, n := range a.validators {
		n.kill(a)
	}
	for _, n := range a.validators {
		a.must(n.Start())
	}
	awaitRecovery(a, a.validators...)
}

func awaitRecovery(a *actor, nodes ...*node) {
	next := a.replay.height() + 1
	for _, n := range nodes {
		n.reach(a, next)
	}
}

func noteFault(a *actor, fault, victim string) {
	a.t.Logf("height %d: %s %s", a.replay.height(), fault, victim)
	a.journal.count("fault: " + fault)
}
