package scenario

import (
	"cmp"
	"fmt"

	apimeta "k8s.io/apimachinery/pkg/api/meta"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/chain"
)

// Stable reports whether the status is about the current spec and says Stable.
func Stable(n *v1alpha1.PoSNetwork) bool {
	return n.Status.ObservedGeneration == n.Generation && n.Status.Reason == v1alpha1.ReasonStable
}

// Stalled reports whether the status is about the current spec and asks a person to act.
func Stalled(n *v1alpha1.PoSNetwork) bool {
	current := n.Status.ObservedGeneration == n.Generation
	return current && apimeta.IsStatusConditionTrue(n.Status.Conditions, v1alpha1.ConditionStalled)
}

// AllowsReset reports whether the status tells a person that any one pod may lose its keys.
func AllowsReset(n *v1alpha1.PoSNetwork) bool {
	return Stable(n) && apimeta.IsStatusConditionTrue(n.Status.Conditions, v1alpha1.ConditionFaultTolerant)
}

// DeclaredStakes is the stake that a spec declares, in base units and by ordinal. The spec must set the number of pods.
func DeclaredStakes(spec *v1alpha1.PoSNetworkSpec) ([]uint64, error) {
	stakes := make([]uint64, *spec.Validators.Replicas)
	for ordinal := range stakes {
		text := cmp.Or(spec.Validators.Stake, "1000")
		for _, o := range spec.Validators.Overrides {
			if int(o.Ordinal) == ordinal {
				text = o.Stake
			}
		}

		stake, err := chain.ParsePOS(string(text))
		if err != nil {
			return nil, fmt.Errorf("read the stake of pod %d: %w", ordinal, err)
		}
		stakes[ordinal] = stake
	}
	return stakes, nil
}
