package desired

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
)

// minBytes is less memory or disk than any process needs; a smaller value has the wrong unit.
const minBytes = 1 << 20

// SpecProblems are mistakes in a spec that the API server accepts. hasGenesis: overrides of stake no longer matter.
func SpecProblems(n *v1alpha1.PoSNetwork, hasGenesis bool) (list []string) {
	add := func(format string, args ...any) { list = append(list, fmt.Sprintf(format, args...)) }
	if raw := n.Spec.Scheduling.Affinity; raw != nil && len(raw.Raw) > 0 {
		var a corev1.Affinity
		if err := yaml.UnmarshalStrict(raw.Raw, &a); err != nil {
			add("spec.scheduling.affinity is not the affinity of a pod: %v", err)
		}
	}
	bytes := func(field string, q resource.Quantity) {
		if !q.IsZero() && q.Value() < minBytes {
			add("spec.%s is %s, which is %d bytes: write Mi for mebibytes", field, q.String(), q.Value())
		}
	}
	if r := n.Spec.Resources; r != nil {
		bytes("resources.limits.memory", r.Limits["memory"])
		bytes("resources.requests.memory", r.Requests["memory"])
	}
	bytes("storage.size", VolumeSize(n))
	replicas := Replicas(n)
	for _, o := range n.Spec.Validators.Overrides {
		if o.Ordinal >= replicas && !hasGenesis {
			add("spec.validators.overrides names validator %d, and the %d validators are 0 to %d; the genesis, which fixes their stake, waits for that",
				o.Ordinal, replicas, replicas-1)
		}
	}
	if guests := len(n.Spec.Guests); guests+int(replicas) > maxGuests {
		add("spec.guests has %d entries, and a node lists at most %d, including the %d pods: remove some, or have another owner list them",
			guests, maxGuests, replicas)
	}
	for _, v := range n.Spec.PodTemplate.Env {
		if slices.ContainsFunc(nodeEnv(Input{Network: n}), func(own corev1.EnvVar) bool { return own.Name == v.Name }) {
			add("spec.podTemplate.env sets %s, which the operator sets itself", v.Name)
		}
	}
	return list
}
