package policy_test

import (
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/chain"
)

func total(stakes []uint64) (t uint64) {
	for _, s := range stakes {
		t += s
	}
	return t
}

func TestMaxUnavailable(t *testing.T) {
	t.Parallel()
	four := []uint64{10, 10, 10, 10}
	for name, c := range map[string]struct {
		stakes policy.StakeFacts
		halt   bool
		k      int32
	}{
		"one validator can never go, and its drain is not blocked": {policy.StakeFacts{Pods: []uint64{10}}, false, 1},
		"of three equal ones none can go":                          {policy.StakeFacts{Pods: []uint64{10, 10, 10}}, false, 1},
		"of four equal ones one can go":                            {policy.StakeFacts{Pods: four}, false, 1},
		"of seven equal ones two can go":                           {policy.StakeFacts{Pods: []uint64{1, 1, 1, 1, 1, 1, 1}}, false, 2},
		"of ten equal ones three can go":                           {policy.StakeFacts{Pods: []uint64{1, 1, 1, 1, 1, 1, 1, 1, 1, 1}}, false, 3},
		"a heavy one counts first":                                 {policy.StakeFacts{Pods: []uint64{1, 1, 1, 1, 1, 4}}, false, 1},
		"pods without stake may all go with the one that may":      {policy.StakeFacts{Pods: []uint64{0, 10, 10, 10, 10, 0}}, false, 1},
		"of an owner with 4 of 16, one can go":                     {policy.StakeFacts{Pods: four, External: 120, ExternalOnline: 120}, false, 1},
		"of an owner with 7 of 28, two can go":                     {policy.StakeFacts{Pods: []uint64{1, 1, 1, 1, 1, 1, 1}, External: 21, ExternalOnline: 21}, false, 2},
		"while five of the other twelve are away, none":            {policy.StakeFacts{Pods: four, External: 120, ExternalOnline: 70}, false, 0},
		"the only pod of one of four owners can go":                {policy.StakeFacts{Pods: four[:1], External: 30, ExternalOnline: 30}, false, 1},
		"but not while another owner is away":                      {policy.StakeFacts{Pods: four[:1], External: 30, ExternalOnline: 20}, false, 0},
		"no pod has stake":                                         {policy.StakeFacts{Pods: []uint64{0, 0}}, false, 1},
		"a validator elsewhere is away: no other may go":           {policy.StakeFacts{Pods: four[:3], External: 10}, false, 0},
		"unless the owner accepts a halt":                          {policy.StakeFacts{Pods: four[:3], External: 10}, true, 1},
		"two elsewhere of seven are away, and that is all":         {policy.StakeFacts{Pods: []uint64{1, 1, 1, 1, 1}, External: 2}, false, 0},
		"one elsewhere of seven is away, and one more may go":      {policy.StakeFacts{Pods: []uint64{1, 1, 1, 1, 1}, External: 2, ExternalOnline: 1}, false, 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if k := policy.MaxUnavailable(c.stakes, c.halt); k != c.k {
				t.Errorf("%d may go, want %d", k, c.k)
			}
		})
	}
}

// Whatever k pods go, the rest is a quorum, of the chain and among the pods; and k is the largest such number.
func TestMaxUnavailableHoldsForAnyPods(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		stake := rapid.Uint64Range(0, 1<<50)
		f := policy.StakeFacts{Pods: rapid.SliceOfN(stake, 1, 9).Draw(t, "stakes"), External: stake.Draw(t, "elsewhere")}
		f.ExternalOnline = rapid.Uint64Range(0, f.External).Draw(t, "online")
		all, now := total(f.Pods)+f.External, total(f.Pods)+f.ExternalOnline
		k := policy.MaxUnavailable(f, false)
		worst := func(k int32) (left uint64) { // by trying every subset of size k
			left = now
			for set := range 1 << len(f.Pods) {
				gone, count := uint64(0), int32(0)
				for i, s := range f.Pods {
					if set>>i&1 == 1 {
						gone += s
						count++
					}
				}
				if count == k && now-gone < left {
					left = now - gone
				}
			}
			return left
		}
		if !policy.Quorum(worst(1), all) {
			if k > 1 {
				t.Fatalf("%+v: %d may go, and none could", f, k)
			}
			return // 0, or 1 so that machines can be drained
		}
		if !policy.Quorum(worst(k), all) {
			t.Fatalf("%+v: %d may go, and that can leave no quorum", f, k)
		}
		alone := func(k int32) bool { return policy.Quorum(worst(k)-f.ExternalOnline, total(f.Pods)) }
		if k > 1 && !alone(k) {
			t.Fatalf("%+v: %d may go, and that relies on other owners", f, k)
		}
		if int(k) < len(f.Pods) && policy.Quorum(worst(k+1), all) && alone(k+1) {
			t.Fatalf("%+v: %d may go, and one more could", f, k)
		}
	})
}

func TestScale(t *testing.T) {
	t.Parallel()
	four := []uint64{10, 10, 10, 10}
	for name, c := range map[string]struct {
		current, wanted int32
		stakes          []uint64
		away            int // the last of them are away
		elsewhere       uint64
		total           uint64
		replicas        int32
		refused         bool
	}{
		"growing is always allowed":                           {current: 4, wanted: 9, stakes: four, total: 40, replicas: 9},
		"the same size is no change":                          {current: 4, wanted: 4, stakes: four, total: 40, replicas: 4},
		"one of four may go":                                  {current: 4, wanted: 3, stakes: four, total: 40, replicas: 3},
		"two of four may not, and none goes":                  {current: 4, wanted: 2, stakes: four, total: 40, replicas: 4, refused: true},
		"all may not":                                         {current: 4, wanted: 0, stakes: four, total: 40, replicas: 4, refused: true},
		"exactly a third may not, for the rest is no quorum":  {current: 3, wanted: 2, stakes: four[:3], total: 30, replicas: 3, refused: true},
		"pods without stake may go, all at once":              {current: 9, wanted: 4, stakes: append([]uint64{10, 10, 10, 10}, 0, 0, 0, 0, 0), total: 40, replicas: 4},
		"a pod without stake may go from three":               {current: 4, wanted: 3, stakes: []uint64{10, 10, 10, 0}, total: 30, replicas: 3},
		"without a chain any size may be taken":               {current: 4, wanted: 1, total: 0, replicas: 1},
		"what is online elsewhere keeps the quorum":           {current: 4, wanted: 2, stakes: four, elsewhere: 360, total: 400, replicas: 2},
		"the heavy one is the last":                           {current: 4, wanted: 3, stakes: []uint64{1, 1, 1, 10}, total: 13, replicas: 4, refused: true},
		"what left in earlier steps is not there any more":    {current: 5, wanted: 4, stakes: []uint64{10, 10, 10, 10, 10}, total: 70, replicas: 5, refused: true},
		"the last are away, and would be needed to come back": {current: 4, wanted: 2, stakes: four, away: 2, total: 40, replicas: 4, refused: true},
		"the largest supply does not overflow": {
			current: 2, wanted: 1, stakes: []uint64{chain.MaxSupply / 2, chain.MaxSupply / 2}, total: chain.MaxSupply, replicas: 2, refused: true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			voting := slices.Clone(c.stakes)
			clear(voting[len(voting)-c.away:])
			d := policy.Scale(policy.ScaleFacts{
				Pods: c.stakes, Total: c.total, ExternalOnline: c.elsewhere,
				Current: c.current, Wanted: c.wanted, Voting: voting,
			})
			if d.Replicas != c.replicas || (d.Reason != "") != c.refused {
				t.Errorf("decided %+v; want %d replicas, refused %t", d, c.replicas, c.refused)
			}
			if c.refused && !strings.Contains(d.Message, "spec.validators.replicas") {
				t.Errorf("refused without saying what to do: %+v", d)
			}
		})
	}
}

func TestGenesisDecision(t *testing.T) {
	t.Parallel()
	const a, b = "aaaa", "bbbb"
	for name, c := range map[string]struct {
		facts  policy.GenesisFacts
		action policy.GenesisAction
		hash   string
		reason string
	}{
		"no trace anywhere: a ceremony may begin":           {policy.GenesisFacts{}, policy.HoldCeremony, "", ""},
		"stored: it is used":                                {policy.GenesisFacts{Stored: a}, policy.UseGenesis, a, ""},
		"stored and known to status and nodes":              {policy.GenesisFacts{Stored: a, InStatus: a, Reported: []string{a, a}}, policy.UseGenesis, a, ""},
		"lost, a node has it":                               {policy.GenesisFacts{InStatus: a, Reported: []string{a}}, policy.RecoverGenesis, a, ""},
		"lost with status, a node has it":                   {policy.GenesisFacts{Reported: []string{a, a}}, policy.RecoverGenesis, a, ""},
		"lost, no node answers: never a new one":            {policy.GenesisFacts{InStatus: a}, policy.GenesisBlocked, a, "GenesisMissing"},
		"nodes disagree":                                    {policy.GenesisFacts{Reported: []string{b, a}}, policy.GenesisBlocked, "", "GenesisConflict"},
		"nodes disagree, whatever is stored":                {policy.GenesisFacts{Stored: a, InStatus: a, Reported: []string{a, b}}, policy.GenesisBlocked, "", "GenesisConflict"},
		"another one was put in the place of the right one": {policy.GenesisFacts{Stored: b, InStatus: a}, policy.GenesisBlocked, "", "GenesisConflict"},
		"nodes run on another one than is stored":           {policy.GenesisFacts{Stored: a, Reported: []string{b}}, policy.GenesisBlocked, "", "GenesisConflict"},
		"nodes run on another one than status remembers":    {policy.GenesisFacts{InStatus: a, Reported: []string{b}}, policy.GenesisBlocked, "", "GenesisConflict"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			d := policy.Genesis(c.facts)
			if d.Action != c.action || d.Hash != c.hash || d.Reason != c.reason {
				t.Errorf("decided %+v; want action %d, hash %q, reason %q", d, c.action, c.hash, c.reason)
			}
			if (d.Reason == "") != (d.Message == "") {
				t.Errorf("a reason needs a message and the other way round: %+v", d)
			}
		})
	}
}

// The rule that matters most: with any trace of a genesis there is no ceremony.
func TestATraceOfAGenesisPreventsACeremony(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		hash := rapid.SampledFrom([]string{"", "aaaa", "bbbb"})
		known := rapid.SampledFrom([]string{"aaaa", "bbbb"})
		f := policy.GenesisFacts{
			Stored: hash.Draw(t, "stored"), InStatus: hash.Draw(t, "status"), Reported: rapid.SliceOfN(known, 0, 4).Draw(t, "reported"),
		}
		d := policy.Genesis(f)
		trace := f.Stored != "" || f.InStatus != "" || len(f.Reported) > 0
		if (d.Action == policy.HoldCeremony) == trace {
			t.Fatalf("%+v: decided %+v", f, d)
		}
		if d.Action == policy.RecoverGenesis && f.InStatus != "" && d.Hash != f.InStatus {
			t.Fatalf("%+v: takes back another genesis than status remembers: %+v", f, d)
		}
	})
}

func TestRoll(t *testing.T) {
	t.Parallel()
	// Four equal validators: which are outdated, which do not vote, and what else is special.
	pods := func(outdated, absent string, change ...func([]policy.RolloutPod)) (list []policy.RolloutPod) {
		for i := range int32(4) {
			digit := string('0' + i)
			away := strings.Contains(absent, digit)
			list = append(list, policy.RolloutPod{
				Ordinal: i, Stake: 10, Outdated: strings.Contains(outdated, digit), Voting: !away, Absent: away, SignsAgain: true,
			})
		}
		for _, c := range change {
			c(list)
		}
		return list
	}
	failed := func(p []policy.RolloutPod) { p[3].Failed = "ImagePullBackOff" }
	unplaced := func(p []policy.RolloutPod) { p[3].Failed, p[3].Unschedulable = "no machine", true }
	for name, c := range map[string]struct {
		pods          []policy.RolloutPod
		before        bool // before the genesis
		unproven      bool // the newest template has just got its first pod
		halt          bool
		total         uint64
		elsewhere     uint64
		delete, evict []int32
		waits         string
		failed        []int32
	}{
		"nothing is outdated: nothing moves":          {pods: pods("", "1"), total: 40},
		"the highest voter goes first":                {pods: pods("0123", ""), total: 40, evict: []int32{3}},
		"then the next":                               {pods: pods("012", ""), total: 40, evict: []int32{2}},
		"not before the first one has run a while":    {pods: pods("012", ""), unproven: true, total: 40, waits: "validator 3 tries the new template first, for 45s"},
		"the first one goes though nothing is proven": {pods: pods("0123", ""), unproven: true, total: 40, evict: []int32{3}},
		"not before the last one is back":             {pods: pods("012", "3"), total: 40, waits: "validator 3 is not back"},
		"not before the last one signs again":         {pods: pods("012", "", func(p []policy.RolloutPod) { p[3].SignsAgain = false }), total: 40, waits: "validator 3 has not signed"},
		"not while one is being deleted":              {pods: pods("012", "", func(p []policy.RolloutPod) { p[3].Leaving = true }), total: 40, waits: "validator 3 is not back"},
		"not while one cannot be asked":               {pods: pods("0123", "", func(p []policy.RolloutPod) { p[1].Voting = false }), total: 40, waits: "validator 1 is not back"},
		"not while a pod is missing":                  {pods: pods("0123", "")[:3], total: 40, waits: "3 of 4 pods"},
		"broken ones go first, all of them":           {pods: pods("0123", "02"), total: 40, delete: []int32{0, 2}},
		"a broken one goes though another is new":     {pods: pods("01", "03"), total: 40, delete: []int32{0}},
		"not if the rest is no quorum":                {pods: pods("0123", ""), total: 46, waits: "the chain would halt"},
		"stake elsewhere that is away counts":         {pods: pods("0123", ""), total: 50, waits: "the chain would halt"},
		"stake elsewhere that is online helps":        {pods: pods("0123", ""), total: 50, elsewhere: 10, evict: []int32{3}},
		"unless the owner accepts a halt":             {pods: pods("0123", ""), total: 46, halt: true, delete: []int32{3}},
		"before the genesis everything may go":        {pods: pods("0123", "0123"), before: true, delete: []int32{0, 1, 2, 3}},
		"a pod that fails on the new one stops":       {pods: pods("012", "3", failed), total: 40, waits: "validator 3 fails on the new template: ImagePullBackOff", failed: []int32{3}},
		"even if a halt is accepted":                  {pods: pods("012", "3", failed), total: 40, halt: true, waits: "validator 3 fails", failed: []int32{3}},
		"a lost machine stops it too":                 {pods: pods("012", "3", unplaced), total: 40, waits: "validator 3 fails on the new template: no machine", failed: []int32{3}},
		"until the owner accepts a halt":              {pods: pods("012", "3", unplaced), total: 40, halt: true, delete: []int32{2}},
		"a broken one may still be replaced then":     {pods: pods("012", "03", failed), total: 40, delete: []int32{0}, failed: []int32{3}},
		"no pod waits for a stopped one": {
			pods: pods("013", "2", func(p []policy.RolloutPod) { p[2].StoppedVoting = true }), elsewhere: 30, total: 70, evict: []int32{3},
		},
		"but its stake is missing": {
			pods: pods("013", "2", func(p []policy.RolloutPod) { p[2].StoppedVoting = true }), total: 40, waits: "the chain would halt",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			d := policy.Rollout(policy.RolloutFacts{
				Replicas: 4, Pods: c.pods, HasGenesis: !c.before, CanaryPassed: !c.unproven, CanaryPeriod: "45s",
				TotalStake: c.total, ExternalStake: c.elsewhere, HaltAllowed: c.halt,
			})
			if !slices.Equal(d.Delete, c.delete) || !slices.Equal(d.Evict, c.evict) || !slices.Equal(d.Failed, c.failed) {
				t.Errorf("decided %+v; want to delete %v, evict %v, failed %v", d, c.delete, c.evict, c.failed)
			}
			if (d.Waits == "") != (c.waits == "") || !strings.Contains(d.Waits, c.waits) {
				t.Errorf("waits for %q, want %q", d.Waits, c.waits)
			}
		})
	}
}

// Whatever the facts are: no voter goes unless the rest is a quorum of all stake, and never two.
func TestRollNeverTakesTheQuorum(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		f := policy.RolloutFacts{HasGenesis: true, ExternalStake: rapid.Uint64Range(0, 50).Draw(t, "elsewhere")}
		f.TotalStake = f.ExternalStake + rapid.Uint64Range(0, 50).Draw(t, "away elsewhere")
		f.Replicas = rapid.Int32Range(1, 7).Draw(t, "replicas")
		flag := rapid.Bool()
		for i := range f.Replicas {
			p := policy.RolloutPod{
				Ordinal: i, Stake: rapid.Uint64Range(0, 50).Draw(t, "stake"), Outdated: flag.Draw(t, "outdated"), Leaving: flag.Draw(t, "leaving"),
				Voting: flag.Draw(t, "voting"), SignsAgain: flag.Draw(t, "settled"),
			}
			p.Absent = !p.Voting && flag.Draw(t, "absent")
			f.TotalStake += p.Stake
			f.Pods = append(f.Pods, p)
		}
		d := policy.Rollout(f)
		remains := f.ExternalStake
		for _, p := range f.Pods {
			if slices.Contains(d.Delete, p.Ordinal) && p.Voting {
				t.Fatalf("%+v: voter %d is deleted", f, p.Ordinal)
			}
			if p.Voting && !slices.Contains(d.Evict, p.Ordinal) {
				remains += p.Stake
			}
		}
		if len(d.Evict) > 1 || (len(d.Evict) == 1 && !policy.Quorum(remains, f.TotalStake)) {
			t.Fatalf("%+v: %v is evicted, and %d of %d remain", f, d.Evict, remains, f.TotalStake)
		}
	})
}
