package controllers

import (
	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/backup"
	"github.com/posnet/posnet/controllers/internal/recovering"
	"github.com/posnet/posnet/internal/recovery"
)

var (
	verificationFailed = networkGauge("posnet_operator_network_backup_verification_failed",
		"1 if the last verification of the backup has failed or none can start, else 0; only with spec.backup.verify.")
	verifiedAt = networkGauge("posnet_operator_network_backup_verified_timestamp_seconds",
		"When a verification of the backup last succeeded, or else when it was set up; only with spec.backup.verify.")
)

// backupInput is what package backup needs.
func (r *Reconciler) backupInput(o *observation, d *decision) backup.Input {
	in := backup.Input{
		Network:  o.net,
		Genesis:  o.knownGenesisHash(),
		Private:  o.private,
		Versions: map[string]string{},
		Recovery: recovering.File(recordsOfPods(o)),
		Stopped:  d.stopped && len(o.pods) == 0, // the writer stores what it has fetched when it is told to end
		Archived: o.archived,
		Now:      r.Now(),
	}
	for _, v := range o.withGenesis() {
		in.Versions[v.pod.Name] = v.node.Version
	}
	return in
}

// recordsOfPods are the recovery records that the pods were given and do not refuse; nil if there are none.
func recordsOfPods(o *observation) *recovery.List {
	own := o.recovery.List
	if len(o.recovery.Refusals) > 0 && !o.recovery.Adopted {
		own = o.recovery.Keep
	}
	if o.invitedRecords.Includes(own) {
		return o.invitedRecords
	}
	return own
}

// fillBackup takes a nil result if the reconcile has ended before it looked at the backup. A known problem then stays,
// but the backup no longer counts as working.
func (r *Reconciler) fillBackup(n *v1alpha1.PoSNetwork, result *backup.Result, next *v1alpha1.PoSNetworkStatus) {
	if result != nil {
		next.Backup = result.Status
		setCondition(next, n.Namespace, result.Condition, r.Now())
		return
	}

	if apimeta.IsStatusConditionTrue(next.Conditions, v1alpha1.ConditionBackedUp) {
		setCondition(next, n.Namespace, metav1.Condition{
			Type:    v1alpha1.ConditionBackedUp,
			Status:  metav1.ConditionUnknown,
			Reason:  v1alpha1.ReasonNotYetKnown,
			Message: "the operator cannot check the backup until the problem in the condition Degraded is solved",
		}, r.Now())
	}
}

// updateVerificationMetrics leaves the series as they are if result is nil.
func updateVerificationMetrics(n *v1alpha1.PoSNetwork, result *backup.Result) {
	if result == nil {
		return
	}

	v := result.Verification
	switch {
	case v == nil:
		verificationFailed.DeleteLabelValues(n.Namespace, n.Name)
	case v.Failure == "":
		verificationFailed.WithLabelValues(n.Namespace, n.Name).Set(0)
	default:
		verificationFailed.WithLabelValues(n.Namespace, n.Name).Set(1)
	}

	if v == nil || v.Since.IsZero() {
		verifiedAt.DeleteLabelValues(n.Namespace, n.Name)
		return
	}
	verifiedAt.WithLabelValues(n.Namespace, n.Name).Set(float64(v.Since.Unix()))
}

// emitBackup emits an event when a declared backup begins to work, or gets another problem.
func (r *Reconciler) emitBackup(n *v1alpha1.PoSNetwork, old, next []metav1.Condition) {
	was := apimeta.FindStatusCondition(old, v1alpha1.ConditionBackedUp)
	is := apimeta.FindStatusCondition(next, v1alpha1.ConditionBackedUp)
	if n.Spec.Backup == nil || is == nil || was != nil && was.Reason == is.Reason {
		return
	}

	switch is.Status {
	case metav1.ConditionTrue:
		r.Events.Eventf(n, nil, corev1.EventTypeNormal, is.Reason, "BackUp", "%s", is.Message)
	case metav1.ConditionFalse:
		r.Events.Eventf(n, nil, corev1.EventTypeWarning, is.Reason, "BackUp", "%s", is.Message)
	}
}
