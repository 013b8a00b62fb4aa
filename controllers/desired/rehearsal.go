package desired

import (
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
)

// RehearsalAnnotation on the genesis ConfigMap and the volume claims marks those of a rehearsal. It is never removed.
const RehearsalAnnotation = v1alpha1.Group + "/rehearsal"

// peerVariables are the settings with which spec.podTemplate.env could connect a node to the real chain.
var peerVariables = []string{"POSNET_PEERS", "POSNET_INVITATION", "POSNET_ANNOUNCE"}

// Isolated returns a copy of a network without all that a rehearsal must not share with the original: its archive,
// databases and receivers, its outside peers, and the host names and addresses at which it is reached.
//
// spec.join stays, because the invitation has the recovery records. The caller leaves out its peers.
func Isolated(original *v1alpha1.PoSNetwork) *v1alpha1.PoSNetwork {
	n := original.DeepCopy()
	spec := &n.Spec
	spec.Backup, spec.Exports, spec.Webhooks = nil, nil, nil

	spec.Peering, spec.Guests = nil, nil
	spec.PodTemplate.Env = slices.DeleteFunc(spec.PodTemplate.Env, func(v v1alpha1.EnvVar) bool {
		return slices.Contains(peerVariables, v.Name)
	})

	spec.Service = v1alpha1.ServiceSpec{}
	spec.API.Ingress = nil
	for i := range spec.Desks {
		spec.Desks[i].Ingress, spec.Desks[i].Service = nil, nil
	}
	return n
}
