package policy

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/node/chain"
)

// RolloutPod is a validator pod.
type RolloutPod struct {
	Ordinal int32
	// Outdated: it was not created from the newest template.
	Outdated bool
	// Leaving: it is being deleted.
	Leaving bool
	// Voting: its node certainly votes. Absent: it certainly does not. A node that does not answer is neither.
	Voting, Absent bool
	// SignsAgain: it has forged or signed several final blocks since its start, or no block was due.
	SignsAgain bool
	// StoppedVoting: it does not vote, and will not by itself: it is stopped, cannot sign, or has a full disk.
	// Others do not wait for it.
	StoppedVoting bool
	// Failed is why it cannot run, once that is certain; empty while it may still come up.
	Failed string
	// Unschedulable: no machine can run it, because of the template, or because the machine with its volume is gone.
	Unschedulable bool
	// Answers: its node has opened its chain, whether it votes or not.
	Answers bool
	// MachineDown: it cannot run on any template.
	MachineDown bool
	Stake       uint64
}

// RolloutFacts are the input for replacing pods.
type RolloutFacts struct {
	// Replicas is how many pods there should be.
	Replicas int32
	// Pods are those of them that exist, by ordinal.
	Pods []RolloutPod
	// CanaryPassed: a pod has run on the newest template for a while. Some templates fail in their first minute.
	CanaryPassed bool
	// CanaryPeriod is how long that takes, for messages, such as "30s".
	CanaryPeriod string
	// HasGenesis: the chain can halt.
	HasGenesis bool
	// ExternalStake is the stake of validators online that are not this network's pods.
	ExternalStake uint64
	TotalStake    uint64
	// AbsentStake is that of validators outside of the set which may enter it. It is not part of TotalStake.
	AbsentStake uint64
	// HaltAllowed: the owner accepts that finality stops while a validator restarts, and does not wait for lost machines.
	HaltAllowed bool
	// Halted: the chain has no quorum whatever the pods do, so that a pod which restarts does not vote again.
	Halted bool
	// MayEndHalt: the chain may need the newest template to continue. Any other change waits for the end of a halt.
	MayEndHalt bool
	// Hold is why no pod that votes may be replaced now; empty: it may.
	Hold string
	// Topology tells which pods relay for other owners.
	Topology Topology
}

// RolloutDecision is which pods are replaced now.
type RolloutDecision struct {
	// Delete are pods to delete at once: they do not vote, or the owner accepts a halt.
	Delete []int32
	// Evict is at most one pod, whose eviction the disruption budget must allow.
	Evict []int32
	// Waits is why no pod is replaced although one is outdated; empty otherwise.
	Waits string
	// NeedsApproval: it waits for the owner and not for a pod: even with all validators online, none could be replaced.
	NeedsApproval bool
	// Failed are the pods that cannot run on the newest template, and Why the reason of the first.
	Failed []int32
	Why    string
}

// HaltAllowedAnnotation sets HaltAllowed.
const HaltAllowedAnnotation = "posnet.dev/allow-halt"

// allowHalt is the command that sets it. [Conditions] replaces NETWORK by the name of the network.
const allowHalt = "kubectl annotate posnet NETWORK " + HaltAllowedAnnotation + "=true --overwrite"

// Rollout decides which outdated pods are replaced now: first, all that do not vote, since the new template may fix them; then one voter
// at a time, the highest ordinal first, while all others vote and have a quorum without it. The last relay stays while the chain needs it.
func Rollout(f RolloutFacts) RolloutDecision {
	var broken []int32
	var voters []RolloutPod
	for _, p := range f.Pods {
		switch {
		case !p.Outdated || p.Leaving:
		case p.Absent || !f.HasGenesis:
			broken = append(broken, p.Ordinal)
		default:
			voters = append(voters, p)
		}
	}
	d := failed(f)
	switch {
	case len(broken) > 0:
		return deleteBroken(f, d, broken)
	case len(voters) == 0:
		return d
	case len(d.Failed) > 0 || f.Hold != "":
		d.Waits = cmp.Or(d.Why, f.Hold)
		return d
	}
	next := voters[len(voters)-1]
	if f.Halted {
		return replaceInHalt(f, next)
	}
	if why := waitsForPod(f, next.Ordinal); why != "" {
		return RolloutDecision{Waits: why}
	}
	if first := slices.IndexFunc(f.Pods, func(p RolloutPod) bool { return !p.Outdated && p.Voting }); first >= 0 && !f.CanaryPassed {
		return canaryWait(f, f.Pods[first].Ordinal)
	}
	remains := f.ExternalStake
	for _, p := range f.Pods {
		if p.Ordinal != next.Ordinal && p.Voting {
			remains += p.Stake
		}
	}
	switch {
	case f.HaltAllowed:
		return RolloutDecision{Delete: []int32{next.Ordinal}}
	case !Quorum(remains, f.TotalStake) && Quorum(remains+f.AbsentStake, f.TotalStake+f.AbsentStake):
		return RolloutDecision{Waits: fmt.Sprintf("the chain needs validator %d until absent validators are back in the set "+
			"(see status.validators, and ask any other owners); bar one that will not return, "+
			"and send transactions if the chain makes no empty blocks", next.Ordinal)}
	case !Quorum(remains, f.TotalStake):
		return RolloutDecision{NeedsApproval: f.alwaysNeeds(next), Waits: fmt.Sprintf("without validator %d only %s of %s POS would be online, and the chain would halt until it is back; "+
			"run %s to accept that",
			next.Ordinal, chain.FormatPOS(remains), chain.FormatPOS(f.TotalStake), allowHalt)}
	}
	if relay, last := f.Topology.lastRelay(next.Ordinal); last {
		return f.Topology.keepRelay(relay)
	}
	return RolloutDecision{Evict: []int32{next.Ordinal}}
}

// alwaysNeeds reports whether the quorum needs a pod even with all other validators online and in the set.
func (f RolloutFacts) alwaysNeeds(p RolloutPod) bool {
	total := f.TotalStake + f.AbsentStake
	return !Quorum(total-p.Stake, total)
}

// replaceInHalt replaces a pod of a chain that has no quorum to protect, if that may help or the owner allows it. The
// pods still serve the ledger, so each waits until those before it answer on the new template.
func replaceInHalt(f RolloutFacts, next RolloutPod) RolloutDecision {
	if !f.MayEndHalt && !f.HaltAllowed {
		return RolloutDecision{
			NeedsApproval: f.alwaysNeeds(next),
			Waits: fmt.Sprintf("the chain lacks its quorum, and the pods stay until it is back; "+
				"run %s to replace them now", allowHalt),
		}
	}
	if len(f.Pods) != int(f.Replicas) {
		return RolloutDecision{Waits: fmt.Sprintf("only %d of %d pods exist", len(f.Pods), f.Replicas)}
	}
	for _, p := range f.Pods {
		switch {
		case p.MachineDown || f.abandoned(p):
		case p.Leaving || !p.Outdated && !p.Answers:
			return RolloutDecision{Waits: fmt.Sprintf("validator %d is not back yet", p.Ordinal)}
		case !p.Outdated && !f.CanaryPassed:
			return canaryWait(f, p.Ordinal)
		}
	}
	return RolloutDecision{Delete: []int32{next.Ordinal}}
}

func canaryWait(f RolloutFacts, canary int32) RolloutDecision {
	return RolloutDecision{Waits: fmt.Sprintf("validator %d tries the new template first, for %s", canary, f.CanaryPeriod)}
}

// deleteBroken adds pods that do not vote to a decision. Such a pod may still relay, for example with a full disk.
func deleteBroken(f RolloutFacts, d RolloutDecision, broken []int32) RolloutDecision {
	relay, last := f.Topology.lastRelay(broken...)
	switch {
	case !last || f.HaltAllowed || f.Halted:
		d.Delete = broken
	case len(broken) > 1:
		d.Delete = slices.DeleteFunc(broken, func(ordinal int32) bool { return ordinal == relay })
	default:
		kept := f.Topology.keepRelay(relay)
		d.Waits = kept.Waits
		d.NeedsApproval = kept.NeedsApproval
	}
	return d
}

// failed lists the pods that cannot run on the newest template. Then no other pod gets it.
func failed(f RolloutFacts) (d RolloutDecision) {
	for _, p := range f.Pods {
		if p.Outdated || p.Failed == "" || p.Voting || f.abandoned(p) {
			continue
		}
		if d.Why == "" {
			d.Why = fmt.Sprintf("validator %d fails on the new template: %s", p.Ordinal, p.Failed)
		}
		d.Failed = append(d.Failed, p.Ordinal)
	}
	return d
}

// waitsForPod describes which other pod must recover before next may be replaced; empty if all are healthy.
func waitsForPod(f RolloutFacts, next int32) string {
	if len(f.Pods) != int(f.Replicas) {
		return fmt.Sprintf("only %d of %d pods exist", len(f.Pods), f.Replicas)
	}
	for _, p := range f.Pods {
		switch {
		case p.Ordinal == next || f.abandoned(p):
		case p.Leaving || !p.Voting:
			return fmt.Sprintf("validator %d is not back yet", p.Ordinal)
		case !p.SignsAgain:
			return fmt.Sprintf("validator %d has not signed enough blocks since its restart yet", p.Ordinal)
		}
	}
	return ""
}

// abandoned reports whether others do not wait for a pod.
func (f RolloutFacts) abandoned(p RolloutPod) bool {
	return p.StoppedVoting || (f.HaltAllowed && p.Unschedulable)
}

// Names of validators for messages: "validator 2", "validators 0, 2 and 3".
func Names(ordinals []int32) string {
	words := make([]string, len(ordinals))
	for i, o := range slices.Sorted(slices.Values(ordinals)) {
		words[i] = fmt.Sprint(o)
	}
	switch last := len(words) - 1; last {
	case -1:
		return "no validator"
	case 0:
		return "validator " + words[0]
	default:
		return "validators " + strings.Join(words[:last], ", ") + " and " + words[last]
	}
}
