package lag

import (
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/stake"
)

const ms = time.Millisecond

// equalValidators returns a set whose addresses and keys are the numbers from 1 to count.
func equalValidators(t *testing.T, count byte) *stake.Set {
	t.Helper()
	var validators []stake.Validator
	for n := byte(1); n <= count; n++ {
		v := stake.Validator{Address: chain.Address{n}, Stake: chain.UnitsPerPOS}
		v.Keys = chain.ValidatorKeys{Consensus: chain.PublicKey{n}, VRF: chain.PublicKey{n}, Peer: chain.PublicKey{n}}
		validators = append(validators, v)
	}
	set, err := stake.NewSet(validators)
	if err != nil {
		t.Fatal(err)
	}
	return set
}

func claim(key byte, height uint64) Claim { return Claim{Peer: chain.PublicKey{key}, Height: height} }

func TestTheTargetIsClaimedByMoreThanAThirdOfTheStake(t *testing.T) {
	t.Parallel()
	set := equalValidators(t, 3)

	for name, c := range map[string]struct {
		claims []Claim
		want   uint64
	}{
		"there are no peers":             {},
		"exactly a third is not enough":  {claims: []Claim{claim(1, 50)}},
		"other nodes do not count":       {claims: []Claim{claim(1, 50), claim(8, 50), claim(9, 50)}},
		"one validator cannot raise it":  {claims: []Claim{claim(1, 10), claim(2, 1000), claim(3, 12)}, want: 12},
		"one validator cannot reduce it": {claims: []Claim{claim(1, 0), claim(2, 50), claim(3, 50)}, want: 50},
	} {
		if got := targetHeight(c.claims, set); got != c.want {
			t.Errorf("%s: got %d, want %d", name, got, c.want)
		}
	}
}

// follower is a node that follows a chain of one validator.
type follower struct {
	tracker Tracker
	view    replica.View
	now     time.Duration
	claimed uint64
}

func newFollower(set *stake.Set) *follower {
	return &follower{view: replica.View{Set: set, Online: set.Total()}}
}

// newSteadyFollower has followed an idle chain for a minute.
func newSteadyFollower(t *testing.T) *follower {
	t.Helper()
	f := newFollower(equalValidators(t, 1))
	f.wait(time.Minute)
	return f
}

func (f *follower) update() Progress {
	return f.tracker.Update(f.now, &f.view, []Claim{claim(1, f.claimed)})
}

// wait lets time pass, with an update every 100 ms, and returns the last one.
func (f *follower) wait(d time.Duration) Progress {
	p := f.update()
	for end := f.now + d; f.now < end; p = f.update() {
		f.now += 100 * ms
	}
	return p
}

// follow makes a block every 10 ms, and gives the node each one after a delay. It returns how often Behind has changed.
func (f *follower) follow(d time.Duration, delay func(at time.Duration) time.Duration) (changes int) {
	was := f.update().Behind
	for end := f.now + d; f.now < end; {
		f.now += 100 * ms
		f.claimed = uint64(f.now / (10 * ms))
		f.view.Height = max(f.view.Height, uint64(max(f.now-delay(f.now), 0)/(10*ms)))
		if is := f.update().Behind; is != was {
			was = is
			changes++
		}
	}
	return changes
}

func constant(delay time.Duration) func(time.Duration) time.Duration {
	return func(time.Duration) time.Duration { return delay }
}

func TestANodeIsBehindAfterTwoSecondsHoweverManyBlocksItLacks(t *testing.T) {
	t.Parallel()
	for _, missing := range []uint64{1, 1000} {
		f := newSteadyFollower(t)
		f.claimed = missing
		if p := f.wait(1900 * ms); p.Behind || p.Blocks() != 0 || p.Target != missing {
			t.Errorf("%d blocks are missing for 1.9 s: got %+v", missing, p)
		}
		if p := f.wait(100 * ms); !p.Behind || p.Blocks() != missing {
			t.Errorf("%d blocks are missing for 2 s: got %+v", missing, p)
		}

		f.view.Height = missing + 1
		if p := f.update(); p.Behind || p.Target != p.Height {
			t.Errorf("the node has caught up: got %+v", p)
		}
	}
}

func TestADistantNodeKeepsPaceSoonAfterItsStart(t *testing.T) {
	t.Parallel()
	f := newFollower(equalValidators(t, 1))
	f.now = time.Hour

	if changes := f.follow(2*time.Second, constant(600*ms)); changes > 2 || f.update().Behind {
		t.Errorf("after its start and %d changes: got %+v", changes, f.update())
	}
	if changes := f.follow(time.Minute, constant(600*ms)); changes > 0 {
		t.Errorf("Behind has changed %d times", changes)
	}
}

func TestANodeThatCannotKnowTheAgeOfAClaimHasHalfASecond(t *testing.T) {
	t.Parallel()
	for name, interrupt := range map[string]func(*follower){
		"it has started": func(f *follower) { f.tracker, f.now = Tracker{}, time.Second },
		"it was cut off": func(f *follower) {
			f.view.Online = 0
			f.wait(time.Minute)
			f.view.Online = f.view.Set.Total()
		},
	} {
		f := newSteadyFollower(t)
		interrupt(f)
		f.wait(500 * ms) // it reads old claims first

		f.claimed = 1000
		if early, late := f.wait(400*ms), f.wait(100*ms); early.Behind || !late.Behind {
			t.Errorf("%s: got %+v after 400 ms, and %+v after 500 ms", name, early, late)
		}
	}
}

func TestANodeThatWasFrozenIsBehindAtTheFirstBlockThatItLacks(t *testing.T) {
	t.Parallel()
	f := newSteadyFollower(t)
	f.now += 10 * time.Second
	if p := f.wait(500 * ms); p.Behind { // it reads old claims first
		t.Errorf("it knows of no later block: got %+v", p)
	}

	f.claimed = 1000
	if p := f.update(); !p.Behind {
		t.Errorf("got %+v", p)
	}
}

func TestANodeNearTheLimitDoesNotFlap(t *testing.T) {
	t.Parallel()
	f := newFollower(equalValidators(t, 1))
	f.follow(time.Minute, constant(0))

	everyThreeSeconds := func(at time.Duration) time.Duration { return at % (3 * time.Second) }
	if changes := f.follow(time.Minute, everyThreeSeconds); changes != 3 || f.update().Blocks() == 0 {
		t.Errorf("Behind has changed %d times, want 3; got %+v", changes, f.update())
	}
	if changes := f.follow(9*time.Second, constant(0)); changes != 0 {
		t.Error("the node is not behind although it has kept pace for only 9 s")
	}
	if f.follow(time.Second, constant(0)); f.update().Behind {
		t.Error("the node is behind although it has kept pace for 10 s")
	}
}

func TestANodeWithAFullDiskIsBehindAsSoonAsAnotherHasABlock(t *testing.T) {
	t.Parallel()
	f := newSteadyFollower(t)
	f.view.DiskFull = true
	if p := f.wait(time.Minute); p.Behind {
		t.Errorf("the chain has halted: got %+v", p)
	}

	f.claimed = 1
	if p := f.update(); !p.Behind {
		t.Errorf("the chain continues: got %+v", p)
	}
}

func TestANodeIsNotBehindPeersThatHaveGone(t *testing.T) {
	t.Parallel()
	f := newSteadyFollower(t)
	f.claimed = 1000
	f.wait(time.Minute)
	f.claimed = 2000
	f.update()

	f.claimed, f.view.Online = 0, 0
	if now, later := f.update(), f.wait(3*time.Second); now.Behind || later.Behind {
		t.Errorf("got %+v, and later %+v", now, later)
	}
}

func TestNoHistoryHidesALagOrPreventsCatchingUp(t *testing.T) {
	t.Parallel()
	set := equalValidators(t, 1)
	rapid.Check(t, func(t *rapid.T) {
		f := newFollower(set)
		firstClaimed := map[uint64]time.Duration{}
		for range 100 {
			f.now += time.Duration(rapid.SampledFrom([]int{0, 10, 200, 1000, 5000}).Draw(t, "ms")) * ms
			for range rapid.IntRange(0, 3).Draw(t, "new blocks") {
				f.claimed++
				firstClaimed[f.claimed] = f.now
			}
			f.view.Height += rapid.Uint64Range(0, f.claimed-f.view.Height).Draw(t, "fetched")
			f.view.Online = rapid.SampledFrom([]uint64{set.Total(), 0}).Draw(t, "online")

			p := f.update()
			if at, isMissing := firstClaimed[p.Height+1]; isMissing && f.now-at >= tolerance && !p.Behind {
				t.Fatalf("a block is missing for %v: got %+v", f.now-at, p)
			}
			for _, d := range f.tracker.deadlines {
				if d.at <= f.now || d.height <= p.Height {
					t.Fatalf("the deadline %+v is kept at %v and height %d", d, f.now, p.Height)
				}
			}
		}

		f.view.Height = f.claimed
		if p := f.wait(steadyTime); p.Behind {
			t.Fatalf("the node has every block: got %+v", p)
		}
	})
}
