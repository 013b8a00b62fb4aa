package continuity

import (
	"fmt"
	"slices"

	"github.com/posnet/posnet/controllers/policy"
)

// LossFacts describe a network whose chain has begun.
type LossFacts struct {
	Pods []Pod
	// Silent are the ordinals of the other pods that should run. Their volumes may have the chain.
	Silent []int32
	// Reached is the height of the recorded block; 0 if there is no record.
	Reached uint64
	// Replaced means that the pods have another block in place of the recorded one.
	Replaced bool
	// HearsQuorum means that the most advanced pod hears a quorum, and so would know of later blocks.
	HearsQuorum bool
	// TotalStake is that of the validator set, in base units.
	TotalStake uint64
	// StakeUnknown means that no pod has reported the set, which other owners may have changed.
	StakeUnknown bool
}

// Loss describes why the pods cannot continue the chain; it is empty if they can, or may. Pods that have just started
// can look the same until they have found their peers, so a [Tracker] decides when to report it.
func Loss(f LossFacts) string {
	var emptied, survivors []int32
	remaining := f.TotalStake
	for _, p := range f.Pods {
		switch {
		case p.Emptied && p.Stake > 0:
			emptied = append(emptied, p.Ordinal)
			remaining -= min(p.Stake, remaining)
		case p.Height > 0 && !p.Loading:
			survivors = append(survivors, p.Ordinal)
		}
	}

	loading := slices.ContainsFunc(f.Pods, func(p Pod) bool { return p.Loading })
	conclusive := len(f.Pods) > 0 && !loading && (len(f.Silent) == 0 || f.HearsQuorum)
	highest := Highest(f.Pods)
	knowsStake := !f.StakeUnknown && (len(survivors) > 0 || !loading) // a pod that catches up reports a past validator set

	var what string
	switch {
	case f.Replaced:
		what = fmt.Sprintf("the pods are on a second chain: their block %d is not the one that was final", f.Reached)
	case conclusive && highest == 0:
		what = "the chain has begun, and no pod or peer that answers has any of its blocks"
	case conclusive && highest < f.Reached:
		what = fmt.Sprintf("the height has fallen: block %d was final, and no pod or peer that answers has it", f.Reached)
	case len(emptied) > 0 && knowsStake && !policy.Quorum(remaining, f.TotalStake):
		what = fmt.Sprintf("the volumes of %s were lost with the record of what their keys signed, "+
			"and the other validators have no quorum", policy.Names(emptied))
		if len(survivors) > 0 {
			what += "; the ledger survives at " + policy.Names(survivors)
		}
	default:
		return ""
	}

	if len(f.Silent) > 0 {
		what += fmt.Sprintf("; bring back %s, where the ledger may survive", policy.Names(f.Silent))
	}
	return what
}
