package controllers

import (
	"cmp"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/restoring"
)

func isRehearsal(status *v1alpha1.RestoreStatus) bool { return status != nil && status.Rehearsal }

// withRestoreReason keeps a rehearsal, or a network that is left closed, from looking Stable.
func withRestoreReason(reason string, status *v1alpha1.RestoreStatus) string {
	switch {
	case reason != v1alpha1.ReasonStable || status == nil:
		return reason
	case status.Rehearsal:
		return v1alpha1.ReasonRehearsal
	}
	return v1alpha1.ReasonHeld
}

// emitRestore emits an event when a network begins to wait for its owner, and when it opens. It warns of a rehearsal at
// its start, and again when payments become possible, which may be hours later.
func (r *Reconciler) emitRestore(n *v1alpha1.PoSNetwork, next *v1alpha1.RestoreStatus) {
	was, is := cmp.Or(n.Status.Restore, &v1alpha1.RestoreStatus{}), cmp.Or(next, &v1alpha1.RestoreStatus{})
	continues := was.Hold == v1alpha1.HoldUntilRecovered && is.Hold != was.Hold
	if is.Rehearsal && (!was.Rehearsal || continues) {
		r.objects(n).Eventf(nil, corev1.EventTypeWarning, v1alpha1.ReasonRehearsal, "Restore", "%s", restoring.RehearsalWarning)
	}

	switch is.Hold {
	case was.Hold:
	case v1alpha1.HoldUntilOpened:
		r.objects(n).Eventf(nil, corev1.EventTypeNormal, v1alpha1.ReasonHeld, "Restore", "%s", is.Message)
	case "":
		r.objects(n).Eventf(nil, corev1.EventTypeNormal, "Opened", "Restore", "The restore has finished, and nothing is on hold any more")
	}
}
