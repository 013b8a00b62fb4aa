package view

import (
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers/desired"
)

// Recreation is how far the StatefulSet has been replaced by one with another template for volume claims.
type Recreation struct {
	Record  *corev1.ConfigMap   // stores Carried; nil if no recreation has begun
	Carried *desired.Carried    // nil without a record, and if that is damaged or its revision is gone
	Live    *appsv1.StatefulSet // the old or the new one, as in the cache; nil between them

	// UnderWay means that the old StatefulSet is deleted, and no new one controls the pods yet. The observation then has
	// a stand-in for it, see [desired.Carried.StandIn], which must not be written.
	UnderWay bool
	// HasOrphans means that Live does not control every pod. Kubernetes adopts none that is terminating.
	HasOrphans bool
}
