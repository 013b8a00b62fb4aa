package view

import (
	apimeta "k8s.io/apimachinery/pkg/api/meta"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/problem"
)

// HighestBlock is status.highestBlock. Operators up to 0.4.0 recorded only a height.
func HighestBlock(status *v1alpha1.PoSNetworkStatus) v1alpha1.BlockStatus {
	if status.HighestBlock == nil {
		return v1alpha1.BlockStatus{Height: status.Height}
	}
	return *status.HighestBlock
}

// ChainCheck is whether the pods still have the network's one chain.
type ChainCheck struct {
	Disagreement string // how the pods differ; empty if they do not
	Loss         string // why the chain is lost; empty if it is not, or only seems so yet
	// InDoubt means that the pods disagree, that the chain seems lost, or that a recovery or a restore is under way.
	// Any volume may then hold the only true ledger, so the operator resets no pod, resumes none, chooses no trusted block
	// and sends no transaction. Only spec.restore resets some: see [restoring.State].Reset.
	InDoubt  bool
	Replaced bool   // the pods have another block in place of status.highestBlock
	Extends  bool   // their chain continues status.highestBlock, as far as that can be checked
	Highest  uint64 // the height of the most advanced pod
}

// LastChainCheck is what the status has of the last check. It holds until the pods disprove it: a pod that is down
// must not end an alert.
func LastChainCheck(status *v1alpha1.PoSNetworkStatus) ChainCheck {
	check := ChainCheck{Replaced: HighestBlock(status).Replaced}
	if DegradedFor(status, v1alpha1.ReasonNodesDisagree) {
		check.Disagreement = "the pods were on different chains, and not all of them can be compared now"
	}
	if DegradedFor(status, v1alpha1.ReasonChainLost) {
		check.Loss = "the chain was lost, and the pods cannot be checked now"
		check.Highest = uint64(status.Height)
	}
	return check
}

// DegradedFor reports whether the condition Degraded has a reason.
func DegradedFor(status *v1alpha1.PoSNetworkStatus, reason string) bool {
	c := apimeta.FindStatusCondition(status.Conditions, v1alpha1.ConditionDegraded)
	return c != nil && c.Reason == reason
}

// List reports the result of the check.
func (c ChainCheck) List() (found problem.List) {
	const advice = "%s; keep every volume, and see docs/troubleshooting.md#%s"
	switch {
	case c.Disagreement != "":
		found.Add(v1alpha1.ReasonNodesDisagree, advice, c.Disagreement, "nodesdisagree")
	case c.Loss != "":
		found.Add(v1alpha1.ReasonChainLost, advice, c.Loss, "chainlost")
	}
	return found
}
