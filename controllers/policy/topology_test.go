package policy_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/policy"
)

// alone is a network of pods with stake 10, each on a machine of its own.
func alone(pods int32) policy.Topology {
	t := policy.Topology{Total: 10 * uint64(pods)}
	for i := range pods {
		t.Members = append(t.Members, policy.Member{Pod: true, Ordinal: i, Stake: 10, Machine: fmt.Sprint("m", i)})
	}
	return t
}

// sharing is a network whose first pods relay for three validators of other owners, each with as much stake as all pods.
func sharing(pods, relays int32) policy.Topology {
	t := alone(pods)
	for i := range relays {
		t.Members[i].Address = "a.example:8010"
		t.Members[i].Relays = true
	}
	for _, owner := range []string{"acme", "initech", "umbrella"} {
		t.Members = append(t.Members, policy.Member{Foreign: true, Owner: owner, Stake: 10 * uint64(pods)})
	}
	t.Total *= 4
	return t
}

func edited(t policy.Topology, edit func(m []policy.Member)) policy.Topology {
	edit(t.Members)
	return t
}

func inZones(t policy.Topology, zones ...string) policy.Topology {
	for i, zone := range zones {
		t.Members[i].Zone = zone
	}
	return t
}

func TestFaultToleranceNamesWhatMayNotBeLost(t *testing.T) {
	t.Parallel()
	unseen := sharing(4, 0)
	unseen.RelaysUnknown = true
	for name, c := range map[string]struct {
		topology policy.Topology
		want     string // "Status/Reason"
		says     string
	}{
		"one zone does not count":      {inZones(alone(4), "a", "a", "a", "a"), "True/SurvivesOneLoss", "any one machine, may"},
		"four zones":                   {inZones(alone(4), "a", "b", "c", "d"), "True/SurvivesOneLoss", "machine or zone"},
		"a zone is not known":          {inZones(alone(4), "a", "b", "c"), "True/SurvivesOneLoss", "any one machine, may"},
		"three zones are never enough": {inZones(alone(6), "a", "b", "c", "a", "b", "c"), "False/SharedZone", "zone a"},
		"one relay":                    {sharing(4, 1), "False/OnlyRelay", "validator 0 is the only relay"},
		"relays of one owner":          {sharing(4, 2), "False/OwnerCritical", "the owner of this network"},
		"relays of others are unseen":  {unseen, "Unknown/NotYetKnown", "relays"},
		"relays of two owners": {
			edited(sharing(4, 1), func(m []policy.Member) { m[4].Relays = true }),
			"True/SurvivesOneLoss", "any one owner, and a machine of this network's pods",
		},
		"both relays on one machine": {
			edited(sharing(4, 2), func(m []policy.Member) { m[1].Machine = "m0" }), "False/OwnerCritical", "machine m0",
		},
		"an owner has half": {
			edited(sharing(4, 0), func(m []policy.Member) { m[5].Owner = "acme" }), "False/OwnerCritical", "owner acme",
		},
		"half names no owner": {
			edited(sharing(4, 0), func(m []policy.Member) { m[4].Owner, m[5].Owner = "", "" }), "Unknown/OwnerCritical", "no owner",
		},
		"the relay is named although stake is short too": {
			edited(sharing(4, 1), func(m []policy.Member) { m[4].Stake = 0 }), "False/HeaviestValidatorStops", "only relay",
		},
		"other sites of the same owner need the relay too": {
			edited(sharing(4, 1), func(m []policy.Member) {
				m[4] = policy.Member{Stake: 40}
				m[5] = policy.Member{Stake: 40}
			}), "False/OnlyRelay", "validator 0",
		},
	} {
		f := healthy()
		f.Chain.Topology = c.topology
		for _, got := range policy.Conditions(f) {
			differs := string(got.Status)+"/"+got.Reason != c.want || !strings.Contains(got.Message, c.says)
			if got.Type == v1alpha1.ConditionFaultTolerant && differs {
				t.Errorf("%s: %s/%s %q, want %s %q", name, got.Status, got.Reason, got.Message, c.want, c.says)
			}
		}
	}
}

func TestADrainLeavesOneRelay(t *testing.T) {
	t.Parallel()
	awaited := edited(sharing(10, 2), func(m []policy.Member) { m[1].Relays = false })
	for name, c := range map[string]struct {
		topology    policy.Topology
		haltAllowed bool
		want        int32
	}{
		"no pod relays":             {sharing(10, 0), false, 3},
		"one relay blocks no drain": {sharing(10, 1), false, 1},
		"two relays":                {sharing(10, 2), false, 1},
		"three relays":              {sharing(10, 3), false, 2},
		"stake allows fewer":        {sharing(10, 9), false, 3},
		"the second is not reached": {awaited, false, 0},
		"a halt is accepted":        {awaited, true, 1},
	} {
		if got := c.topology.SpareRelay(3, c.haltAllowed); got != c.want {
			t.Errorf("%s: %d pods may be evicted, want %d", name, got, c.want)
		}
	}
}

func TestRelaysThatDoNotVoteAreNotDeletedTogether(t *testing.T) {
	t.Parallel()
	f := policy.RolloutFacts{
		Replicas: 2, HasGenesis: true,
		Pods:     []policy.RolloutPod{{Ordinal: 0, Outdated: true, Absent: true}, {Ordinal: 1, Outdated: true, Absent: true}},
		Topology: edited(sharing(2, 2), func(m []policy.Member) { m[0].Stake, m[1].Stake = 0, 0 }),
	}
	if d := policy.Rollout(f); !slices.Equal(d.Delete, []int32{1}) {
		t.Errorf("of two relays, %v are deleted", d.Delete)
	}

	f.Pods[1].Outdated = false
	f.Topology.Members[1].Relays = false
	if d := policy.Rollout(f); len(d.Delete) > 0 || d.NeedsApproval || !strings.Contains(d.Waits, "connect to validator 1") {
		t.Errorf("while the other relay is not reached: %+v", d)
	}
}
