package workload

import (
	"context"
	"fmt"

	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/problem"
)

// Drains is whether the disruption budget protects the chain from drains. The operator's own evictions do not depend on
// that, see policy.Rollout.
type Drains struct {
	// Checked is false if the reconcile has not looked at the budget.
	Checked bool
	// Unprotected is why a drain may evict a validator that the chain needs, and what to do; empty if it may not.
	Unprotected string
}

// ApplyBudget applies the disruption budget. Some platforms forbid budgets, or one of 0, and no setting of the network
// changes that. So such a refusal is no error, and only part of the result.
func (s *Syncer) ApplyBudget(ctx context.Context, input desired.Input) (Drains, problem.List, error) {
	want := desired.DisruptionBudget(input)
	object, found, err := s.Objects.ApplyOver(ctx, want, nil)
	stored, _ := object.(*policyv1.PodDisruptionBudget)
	deletion := "kubectl delete poddisruptionbudget " + want.Name
	if stored != nil && isAsStrict(stored, want, input.Replicas) {
		// An outdated budget may block rollouts and drains that the chain could bear.
		return Drains{Checked: true}, found, kube.WithRemedy(err, "run "+deletion)
	}

	var cause string
	switch {
	case stored == nil && kube.Classify(err) == kube.ClassPostponed: // it is made within the next few turns
		return Drains{}, found, err
	case kube.Classify(err) == kube.ClassRefused:
		cause, err = "the API server refuses it: "+problem.WithAdvice(problem.Truncate(err.Error(), maxCause), ""), nil
	case err != nil || len(found) > 0:
		cause = "the operator cannot write it now"
	default:
		cause = "admission has changed it; have the policy exempt this network, and then run " + deletion
	}
	if input.Replicas == 0 {
		return Drains{Checked: true}, found, err
	}

	advice := "drain one machine at a time, and only while status.readyValidators counts all validators"
	switch {
	case want.Spec.MaxUnavailable.IntValue() == 0:
		advice = "drain no machine of a validator now"
	case input.Replicas == 1:
		advice = "a budget would let a drain evict the only pod too, so you need one only with more validators"
	}
	message := fmt.Sprintf("drains are unprotected, and can halt the chain: %s; PodDisruptionBudget %s needs maxUnavailable %s, but %s",
		advice, want.Name, want.Spec.MaxUnavailable, cause)
	return Drains{Checked: true, Unprotected: message}, found, err
}

// isAsStrict reports whether a stored budget allows no eviction that the wanted one refuses.
func isAsStrict(stored, want *policyv1.PodDisruptionBudget, replicas int32) bool {
	keepsUnready := func(b *policyv1.PodDisruptionBudget) bool {
		return b.Spec.UnhealthyPodEvictionPolicy == nil || *b.Spec.UnhealthyPodEvictionPolicy == policyv1.IfHealthyBudget
	}
	if keepsUnready(want) && !keepsUnready(stored) {
		return false
	}
	allowed, err := intstr.GetScaledValueFromIntOrPercent(stored.Spec.MaxUnavailable, int(replicas), true)
	return err == nil && allowed <= want.Spec.MaxUnavailable.IntValue()
}
