package desired

import (
	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/rehearsal"
)

// RehearsalAnnotation on the genesis ConfigMap and the volume claims marks those of a rehearsal. It is never removed.
const RehearsalAnnotation = v1alpha1.Group + "/rehearsal"

// Isolated returns a copy of a network without all that a rehearsal must not share with the original.
func Isolated(original *v1alpha1.PoSNetwork) *v1alpha1.PoSNetwork {
	return rehearsal.Isolated(original)
}
