package retained

import (
	"strings"
	"testing"
	"time"
)

func day(n int) time.Time { return time.Date(2027, 1, n, 0, 0, 0, 0, time.UTC) }

func unmarked(name string, ordinal, created int) Volume {
	return Volume{Name: name, Namespace: "shop", Claim: validatorClaim(ordinal), Created: day(created)}
}

// staked is the volume of a validator in the set, which has adopted its recoveries on its first day.
func staked(name string, ordinal, since int, recoveries ...string) Volume {
	v := unmarked(name, ordinal, since)
	v.Mark = Update(nil, Mark{
		Role: Validator, Network: "web", Claim: v.Claim, Namespaces: []string{"shop"},
		Chain: "chain", InSet: true, Recoveries: recoveries, Since: day(since),
	}, day(since))
	return v
}

func with(v Volume, edit func(*Volume)) Volume {
	edit(&v)
	return v
}

func names(volumes []Volume) string {
	var all []string
	for _, v := range volumes {
		all = append(all, v.Name)
	}
	return strings.Join(all, " ")
}

func TestChoose(t *testing.T) {
	t.Parallel()
	file := Return{Chain: "chain", Saved: map[string]string{"data-web-0": "saved"}, SavedAt: day(5)}
	fileAfterRecovery := file
	fileAfterRecovery.Recoveries = []string{"r1"}
	chosen := func(names ...string) Return { return Return{Chosen: names} }
	otherChain := with(staked("b", 0, 2), func(v *Volume) { v.Mark.Chain = "other" })
	in := func(namespace string) func(*Volume) { return func(v *Volume) { v.Namespace = namespace } }

	for name, c := range map[string]struct {
		r             Return
		volumes       []Volume
		taken, doubts string
		fails         bool
	}{
		"each claim's only volume without a mark": {volumes: []Volume{unmarked("a", 0, 1), unmarked("b", 1, 1)}, taken: "a b"},
		"two without marks":                       {volumes: []Volume{unmarked("a", 0, 1), unmarked("b", 0, 2)}, doubts: "a b"},
		"the owner chooses":                       {r: chosen("a"), volumes: []Volume{unmarked("a", 0, 1), unmarked("b", 0, 2)}, taken: "a"},
		"two for one claim": {
			r: chosen("a", "b"), volumes: []Volume{unmarked("a", 0, 1), unmarked("b", 0, 2)}, fails: true,
		},
		"a superseded one is chosen": {r: chosen("a"), volumes: []Volume{staked("a", 0, 1), staked("b", 0, 2)}, fails: true},
		"the file's volume has a successor without a mark": {
			r: file, volumes: []Volume{unmarked("saved", 0, 1), unmarked("b", 0, 6)}, doubts: "saved b",
		},
		"a later one without a mark in another namespace": {
			volumes: []Volume{unmarked("a", 0, 1), with(unmarked("b", 0, 2), in("moved"))}, doubts: "a b",
		},
		"a rehearsal without a mark": {
			volumes: []Volume{unmarked("a", 0, 1), with(unmarked("b", 0, 2), in("shop-rehearsal"))}, taken: "a",
		},
		"a marked one has superseded one without": {volumes: []Volume{unmarked("a", 0, 1), staked("b", 0, 2)}, taken: "b"},
		"one without a mark follows a marked one": {volumes: []Volume{staked("a", 0, 1), unmarked("b", 0, 2)}, doubts: "a b"},
		"one without a mark may have the stake": {
			volumes: []Volume{unmarked("a", 0, 1), with(staked("b", 0, 2), func(v *Volume) { v.Mark.InSet = false })}, doubts: "b a",
		},
		"one without a mark may have missed a recovery": {
			volumes: []Volume{staked("a", 0, 2, "r1"), unmarked("b", 1, 1)}, taken: "a", doubts: "b",
		},
		"the same second":             {volumes: []Volume{staked("a", 0, 1), staked("b", 0, 1)}, doubts: "a b"},
		"two chains":                  {volumes: []Volume{staked("a", 0, 1), otherChain}, doubts: "a b"},
		"one volume names the chain":  {r: chosen("a"), volumes: []Volume{staked("a", 0, 1), staked("c", 1, 1), otherChain}, taken: "a c"},
		"the file names the chain":    {r: file, volumes: []Volume{staked("saved", 0, 1), otherChain}, taken: "saved"},
		"two recoveries of one chain": {volumes: []Volume{staked("a", 0, 1, "r1"), staked("b", 0, 2, "r2")}, doubts: "a b"},
		"volumes of both are chosen": {
			r: chosen("a", "b"), volumes: []Volume{staked("a", 0, 1, "r1"), staked("b", 1, 2, "r2")}, fails: true,
		},
		"old validators ran again after a recovery":  {volumes: []Volume{staked("a", 0, 1, "r1"), staked("b", 0, 2)}, doubts: "a b"},
		"only the file knows of the recovery":        {r: fileAfterRecovery, volumes: []Volume{staked("a", 0, 1)}},
		"the file's volume is gone, and was later":   {r: file, volumes: []Volume{staked("a", 0, 1)}, doubts: "a"},
		"the file's volume is gone, and was earlier": {r: file, volumes: []Volume{staked("a", 0, 6)}, taken: "a"},
		"its claim was cleared": {
			volumes: []Volume{staked("a", 0, 1), with(staked("b", 0, 2), func(v *Volume) { v.Namespace, v.Claim = "", "" })}, taken: "b",
		},
	} {
		c.r.Network, c.r.Namespace, c.r.Target = "web", "shop", "shop"
		choice, err := Choose(c.r, c.volumes)
		if (err != nil) != c.fails || names(choice.Taken) != c.taken || names(choice.Doubts) != c.doubts {
			t.Errorf("%s: takes %q and doubts %q with the error %v, want %q and %q",
				name, names(choice.Taken), names(choice.Doubts), err, c.taken, c.doubts)
		}
	}
}

func TestAMarkForgetsNothingAndKeepsItsFormat(t *testing.T) {
	t.Parallel()
	const stored = `{"role":"validator","network":"web","claim":"data-web-0","namespaces":["shop"],"treasury":"t","chain":"c",` +
		`"validator":"v","inSet":true,"recoveries":["r1","r2"],"adopted":"2027-01-02T00:00:00Z","since":"2027-01-01T00:00:00Z"}`
	old := Parse(map[string]string{Annotation: stored})

	starting := Mark{Role: Validator, Network: "web", Claim: "data-web-0", Namespaces: []string{"shop"}, Since: day(9)}
	knowsLess := starting
	knowsLess.Chain, knowsLess.Validator, knowsLess.Recoveries = "c", "v", []string{"r1"}
	for _, seen := range []Mark{starting, knowsLess} {
		if got := Update(old, seen, day(9)).String(); got != stored {
			t.Errorf("after %+v the mark is %s", seen, got)
		}
	}
	if damaged := Parse(map[string]string{Annotation: stored[:40]}); damaged != nil {
		t.Errorf("a damaged mark is %+v", damaged)
	}
}
