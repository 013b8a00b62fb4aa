package controllers

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/recovering"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/httpapi/api"
)

// missingForQuorum lists the members of the set that are gone, if the others have no quorum. A pod that has its keys
// and its votes is not gone, even if it waits for the others.
func missingForQuorum(o *observation) (missing []recovering.Validator) {
	if o.chain == nil || o.chain.status.Height == 0 {
		return nil
	}

	var present uint64
	for _, one := range o.chain.validators.Validators {
		own := find(o.pods, func(v *podView) bool { return v.node != nil && v.node.Address == one.Address })
		isPresent := one.Online
		if own != nil {
			isPresent = !own.inState(api.StateStopped) && !own.awaitsChain()
		}
		if isPresent {
			present += one.Stake
		} else if one.Stake > 0 {
			missing = append(missing, describeValidator(o, one.Address))
		}
	}
	if policy.Quorum(present, o.chain.validators.TotalStake) {
		return nil
	}
	return missing
}

// quorumAdvice names the validators that the quorum lacks, and the remedy. It is empty if a recovery cannot help, or is
// under way.
func quorumAdvice(o *observation) string {
	if o.recovery.UnderWay() || o.restore.Active || o.chainProtocol() < 2 || o.check.disagreement != "" {
		return ""
	}
	return recovering.Advice(o.net.Name, o.net.Namespace, missingForQuorum(o))
}

// withQuorumAdvice adds that advice to the problem of a lost chain.
func withQuorumAdvice(o *observation, found problems) problems {
	i := slices.IndexFunc(found, func(p policy.Problem) bool { return p.Reason == v1alpha1.ReasonChainLost })
	if advice := quorumAdvice(o); i >= 0 && advice != "" {
		found[i].Message += "; " + advice
	}
	return found
}

// haltedAt reports whether the chain lacks its quorum, and had been unavailable for a while at a given time. A restart
// of a pod at that time has not caused the halt.
func haltedAt(o *observation, t time.Time) bool {
	if o.recovery.Pending && o.recovery.Adopted {
		return true
	}
	available := apimeta.FindStatusCondition(o.net.Status.Conditions, v1alpha1.ConditionAvailable)
	if available == nil || available.Status != metav1.ConditionFalse {
		return false
	}
	return t.Sub(available.LastTransitionTime.Time) >= haltedAfter && len(missingForQuorum(o)) > 0
}

// startedInHalt reports whether a pod runs as well as one can that has started on a halted chain: it stays unready.
func startedInHalt(o *observation, v *podView) bool {
	started := v.podCondition(corev1.PodReady).LastTransitionTime.Time
	return v.hasChain() && v.failure() == nil && v.previous == "" && haltedAt(o, started)
}
