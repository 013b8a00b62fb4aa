package policy_test

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/httpapi/api"
)

// online are validators of equal stake.
func online(n int) (list []policy.Online) {
	for range n {
		list = append(list, policy.Online{Stake: 10})
	}
	return list
}

// healthy is a network of four equal validators where all is well.
func healthy() policy.Facts {
	f := policy.Facts{
		Scale: policy.ScaleDecision{Replicas: 4}, GenesisHash: "aaaa",
		Chain: &policy.ChainView{Height: 7, TotalStake: 40, Online: online(4), Topology: alone(4)},
	}
	for i := range int32(4) {
		f.Pods = append(f.Pods, policy.Pod{Ordinal: i, Ready: true, State: api.StateRunning})
	}
	return f
}

func TestConditions(t *testing.T) {
	t.Parallel()
	type want map[string]string // condition -> "Status/Reason"
	for name, c := range map[string]struct {
		change func(*policy.Facts)
		want   want
	}{
		"all is well": {func(*policy.Facts) {}, want{
			"Ready": "True/Ready", "Available": "True/QuorumOnline", "Progressing": "False/Stable", "Degraded": "False/AsExpected",
			"FaultTolerant": "True/SurvivesOneLoss", "GenesisReady": "True/GenesisReady", "StakeSynced": "True/Synced",
			"StorageSynced": "True/Synced", "Reconciling": "False/Stable", "Stalled": "False/AsExpected",
		}},
		"before the genesis": {func(f *policy.Facts) {
			*f = policy.Facts{Scale: policy.ScaleDecision{Replicas: 4}, Waiting: "2 of 4 validator pods exist"}
		}, want{
			"Ready": "False/Progressing", "Available": "False/WaitingForGenesis", "Progressing": "True/CollectingIdentities",
			"GenesisReady": "False/CollectingIdentities", "FaultTolerant": "Unknown/NotYetKnown", "StakeSynced": "Unknown/NotYetKnown",
			"Reconciling": "True/CollectingIdentities",
		}},
		"nodes have not read the genesis yet": {func(f *policy.Facts) {
			f.Chain, f.Pods[2].State, f.Pods[2].Ready = nil, api.StateAwaitingGenesis, false
		}, want{"Ready": "False/Progressing", "Available": "False/NotYetKnown", "Progressing": "True/StartingChain"}},
		"one validator is away, and payments continue": {func(f *policy.Facts) {
			f.Pods[1].State, f.Pods[1].Ready = v1alpha1.StatePending, false
			f.Chain.Online = online(3)
			f.Chain.Topology.Members[1].Stake = 0
		}, want{
			"Ready": "True/Ready", "Available": "True/QuorumOnline", "Progressing": "True/WaitingForPods",
			"FaultTolerant": "False/HeaviestValidatorStops", "Reconciling": "True/WaitingForPods",
		}},
		"one validator catches up": {func(f *policy.Facts) { f.Pods[1].State, f.Pods[1].Ready = api.StateCatchingUp, false }, want{
			"Progressing": "True/CatchingUp", "Available": "True/QuorumOnline"}},
		"exactly two thirds are online": {func(f *policy.Facts) {
			f.Chain = &policy.ChainView{TotalStake: 30, Online: online(2)}
		}, want{"Ready": "False/NotAvailable", "Available": "False/NoQuorum"}},
		"the quorum is lost and a block is due": {func(f *policy.Facts) {
			f.Chain = &policy.ChainView{TotalStake: 40, Online: online(2), Halted: true}
		}, want{"Ready": "False/NotAvailable", "Available": "False/ChainHalted"}},
		"everybody is there and no block comes": {func(f *policy.Facts) { f.Chain.Halted = true }, want{
			"Ready": "False/NotAvailable", "Available": "False/ChainHalted", "Degraded": "True/ChainHalted", "Stalled": "True/ChainHalted"}},
		"the chain continues and no pod serves": {func(f *policy.Facts) {
			for i := range f.Pods {
				f.Pods[i].Ready = false
			}
		}, want{"Ready": "False/NoAPI", "Available": "True/QuorumOnline"}},
		"no node answers": {func(f *policy.Facts) {
			f.Chain = nil
			for i := range f.Pods {
				f.Pods[i].State = v1alpha1.StateUnreachable
			}
		}, want{"Ready": "False/Progressing", "Available": "False/NotYetKnown", "Progressing": "True/WaitingForPods"}},
		"three equal validators run, and none may fail": {func(f *policy.Facts) {
			f.Scale.Replicas, f.Pods = 3, f.Pods[:3]
			f.Chain = &policy.ChainView{TotalStake: 30, Online: online(3), Topology: alone(3)}
		}, want{"Ready": "True/Ready", "FaultTolerant": "False/HeaviestValidatorStops"}},
		"two of four share a machine": {func(f *policy.Facts) { f.Chain.Topology.Members[1].Machine = "m0" }, want{
			"Ready": "True/Ready", "FaultTolerant": "False/SharedMachine"}},
		"shrinking is refused": {func(f *policy.Facts) {
			f.Scale = policy.ScaleDecision{Replicas: 4, Reason: v1alpha1.ReasonScaleDownRefused, Message: "kept"}
		}, want{
			"Ready": "True/Ready", "Progressing": "False/ScaleDownRefused", "Stalled": "True/ScaleDownRefused", "Reconciling": "False/Stalled",
		}},
		"a fifth pod is being made": {func(f *policy.Facts) { f.Scale.Replicas = 5 }, want{
			"Ready": "True/Ready", "Progressing": "True/Scaling", "Reconciling": "True/Scaling"}},
		"it is paused": {func(f *policy.Facts) { f.Paused, f.Pods[0].Outdated = true, true }, want{
			"Ready": "True/Ready", "Progressing": "False/Paused", "Reconciling": "Unknown/Paused"}},
		"it stops": {func(f *policy.Facts) { f.Stopped = true }, want{
			"Ready": "False/Stopped", "Available": "False/Stopped", "Progressing": "True/Stopped", "Reconciling": "True/Stopped", "Stalled": "False/AsExpected",
		}},
		"it is stopped, and had halted before": {func(f *policy.Facts) {
			f.Stopped, f.Pods, f.Chain.Halted = true, nil, true
			f.Scale = policy.ScaleDecision{Replicas: 4, Reason: v1alpha1.ReasonScaleDownRefused, Message: "kept"}
		}, want{
			"Ready": "False/Stopped", "Available": "False/Stopped", "Progressing": "False/Stopped", "Degraded": "False/AsExpected",
			"FaultTolerant": "Unknown/NotYetKnown", "StakeSynced": "Unknown/NotYetKnown", "Reconciling": "False/Stopped", "Stalled": "False/AsExpected",
		}},
		"the genesis is gone, and the chain continues": {func(f *policy.Facts) {
			f.Problems = []policy.Problem{{Reason: v1alpha1.ReasonGenesisMissing, Message: "gone"}}
		}, want{
			"Ready": "True/Ready", "Degraded": "True/GenesisMissing", "GenesisReady": "False/GenesisMissing", "Stalled": "True/GenesisMissing",
		}},
		"the treasury is gone": {func(f *policy.Facts) {
			f.Problems = []policy.Problem{{Reason: v1alpha1.ReasonTreasuryMissing, Message: "gone"}}
		}, want{"Degraded": "True/TreasuryMissing", "GenesisReady": "True/GenesisReady"}},
		"pods cannot start, and a person must see to it": {func(f *policy.Facts) {
			f.Chain, f.GenesisHash, f.Waiting = nil, "", "validator 0 does not run yet"
			f.Problems = []policy.Problem{{Reason: v1alpha1.ReasonPodStuck, Message: "no image"}}
		}, want{"Ready": "False/Degraded", "Progressing": "True/CollectingIdentities", "Stalled": "True/PodStuck", "Reconciling": "False/Stalled"}},
		"pods wait to be restarted": {func(f *policy.Facts) { f.Pods[0].Outdated, f.RestartWaits = true, "validator 1 is not back yet" }, want{
			"Progressing": "True/WaitingToRestart"}},
		"pods wait for their owner": {func(f *policy.Facts) {
			f.Pods[0].Outdated, f.RestartWaits, f.RestartAsks = true, "the chain would halt", true
		}, want{
			"Progressing": "True/WaitingToRestart", "Stalled": "True/WaitingToRestart", "Reconciling": "False/Stalled"}},
		"pods are being restarted": {func(f *policy.Facts) { f.Pods[0].Outdated = true }, want{"Progressing": "True/RestartingPods"}},
		"stake differs from what is declared": {func(f *policy.Facts) { f.Stake.Differs = "validator 4 has 0 POS of 1000" }, want{
			"StakeSynced": "False/StakeDiffers", "Ready": "True/Ready"}},
		"volumes cannot be as declared": {func(f *policy.Facts) { f.StorageDiffers = "data-web-0 asks for 2Gi" }, want{
			"StorageSynced": "False/StorageDiffers", "Ready": "True/Ready", "Stalled": "False/AsExpected", "Reconciling": "False/Stable"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := healthy()
			c.change(&f)
			got := map[string]string{}
			for _, condition := range policy.Conditions(f) {
				got[condition.Type] = string(condition.Status) + "/" + condition.Reason
				if condition.Message == "" {
					t.Errorf("%s has no message", condition.Type)
				}
			}
			if len(got) != 11 {
				t.Errorf("%d conditions, want all 11: %v", len(got), got)
			}
			for kind, w := range c.want {
				if got[kind] != w {
					t.Errorf("%s is %s, want %s", kind, got[kind], w)
				}
			}
		})
	}
}

func TestAHaltedChainIsExplainedAsItsNodesDo(t *testing.T) {
	t.Parallel()
	f := healthy()
	f.Chain.Halted, f.Chain.Why = true, "validators want different versions of the protocol"
	for _, c := range policy.Conditions(f) {
		if c.Type == v1alpha1.ConditionAvailable && !strings.HasSuffix(c.Message, ": "+f.Chain.Why) {
			t.Errorf("Available has the message %q", c.Message)
		}
	}
}

func TestWhyAPodDoesNotRunIsSaid(t *testing.T) {
	t.Parallel()
	f := healthy()
	f.Pods[2] = policy.Pod{Ordinal: 2, State: v1alpha1.StatePending, Message: "ImagePullBackOff: cannot pull posnet:typo"}
	for _, c := range policy.Conditions(f) {
		if c.Type == v1alpha1.ConditionProgressing && !strings.Contains(c.Message, "validator 2: ImagePullBackOff: cannot pull posnet:typo") {
			t.Errorf("Progressing has the message %q", c.Message)
		}
	}
}

func TestOneReasonTellsTheState(t *testing.T) {
	t.Parallel()
	for want, change := range map[string]func(*policy.Facts){
		v1alpha1.ReasonStable:         func(*policy.Facts) {},
		v1alpha1.ReasonRestartingPods: func(f *policy.Facts) { f.Pods[0].Outdated = true },
		v1alpha1.ReasonPodStuck: func(f *policy.Facts) {
			f.Problems = []policy.Problem{{Reason: v1alpha1.ReasonPodStuck, Message: "no image"}}
		},
		v1alpha1.ReasonChainHalted: func(f *policy.Facts) { f.Chain.Halted = true },
		v1alpha1.ReasonNoQuorum:    func(f *policy.Facts) { f.Chain.Online = nil },
		v1alpha1.ReasonCollecting:  func(f *policy.Facts) { f.Chain, f.GenesisHash, f.Waiting = nil, "", "validator 0 does not run yet" },
		v1alpha1.ReasonNoAPI: func(f *policy.Facts) {
			for i := range f.Pods {
				f.Pods[i].Ready = false
			}
		},
	} {
		f := healthy()
		change(&f)
		if got := policy.Reason(policy.Conditions(f)); got != want {
			t.Errorf("%s, want %s", got, want)
		}
	}
}
