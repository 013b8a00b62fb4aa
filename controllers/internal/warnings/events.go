package warnings

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
)

// Event announces the change of a condition. Level is its type in Kubernetes.
type Event struct{ Level, Reason, Action, Message string }

// Events applies [eventRules] to the conditions that differ from those in the stored status.
func Events(n *v1alpha1.PoSNetwork, next []metav1.Condition) (events []Event) {
	for _, rule := range eventRules {
		was := apimeta.FindStatusCondition(n.Status.Conditions, rule.condition)
		is := apimeta.FindStatusCondition(next, rule.condition)
		if is == nil {
			continue
		}

		changed := was == nil || was.Reason != is.Reason || rule.byStatus && was.Status != is.Status
		if level := rule.level(n, is); changed && level != "" {
			events = append(events, Event{Level: level, Reason: is.Reason, Action: rule.action, Message: is.Message})
		}
	}
	return events
}

// HasWarningEvent reports whether a change to this state of a condition is announced as a warning.
func HasWarningEvent(n *v1alpha1.PoSNetwork, is *metav1.Condition) bool {
	return slices.ContainsFunc(eventRules, func(rule eventRule) bool {
		return rule.condition == is.Type && rule.level(n, is) == corev1.EventTypeWarning
	})
}

// eventRule is how the changes of one condition become events.
type eventRule struct {
	condition string
	action    string
	// byStatus means that a new status with the same reason is a change too.
	byStatus bool
	// level is the type of the event for the new state of the condition; empty if that is not worth one.
	level func(n *v1alpha1.PoSNetwork, is *metav1.Condition) string
}

// eventRules cover the changes of conditions that users wait for or must act on. A condition changes when it appears
// or gets another reason; a new message alone is no change.
var eventRules = []eventRule{
	{condition: v1alpha1.ConditionBackedUp, action: "BackUp", level: backupLevel},
	{condition: v1alpha1.ConditionClientsReady, action: "SyncClients", level: warningFor(
		v1alpha1.ReasonTokensNotRequired, v1alpha1.ReasonPaused, v1alpha1.ReasonConflict, v1alpha1.ReasonObjectRefused,
	)},
	// The other problems of the certificate have the event of Degraded.
	{condition: v1alpha1.ConditionCertificatesReady, action: "ServeCertificate", level: warningFor(
		v1alpha1.ReasonCertificateExpiring, v1alpha1.ReasonIngressCertificateMissing, v1alpha1.ReasonIngressNeedsHTTPS,
	)},
	{condition: v1alpha1.ConditionReady, action: "Reconcile", byStatus: true, level: whenTrue(corev1.EventTypeNormal)},
	{condition: v1alpha1.ConditionDegraded, action: "Reconcile", byStatus: true, level: whenTrue(corev1.EventTypeWarning)},
	{condition: v1alpha1.ConditionProgressing, action: "Reconcile", byStatus: true, level: progressLevel},
	{condition: v1alpha1.ConditionDrainsProtected, action: "Reconcile", level: warningFor(v1alpha1.ReasonDrainsUnprotected)},
	{condition: v1alpha1.ConditionStorageSufficient, action: "Reconcile", level: warningFor(v1alpha1.ReasonVolumeFilling)},
	{condition: v1alpha1.ConditionLedgerProtected, action: "Reconcile", level: warningFor(v1alpha1.ReasonPrivacyUnstated)},
	// No disruption budget protects the only relay.
	{condition: v1alpha1.ConditionFaultTolerant, action: "Reconcile", byStatus: true, level: warningFor(v1alpha1.ReasonOnlyRelay)},
}

func warningFor(reasons ...string) func(*v1alpha1.PoSNetwork, *metav1.Condition) string {
	return func(_ *v1alpha1.PoSNetwork, is *metav1.Condition) string {
		if slices.Contains(reasons, is.Reason) {
			return corev1.EventTypeWarning
		}
		return ""
	}
}

func whenTrue(level string) func(*v1alpha1.PoSNetwork, *metav1.Condition) string {
	return func(_ *v1alpha1.PoSNetwork, is *metav1.Condition) string {
		if is.Status == metav1.ConditionTrue {
			return level
		}
		return ""
	}
}

func backupLevel(n *v1alpha1.PoSNetwork, is *metav1.Condition) string {
	switch {
	case n.Spec.Backup == nil || is.Status == metav1.ConditionUnknown || is.Reason == v1alpha1.ReasonRehearsal:
		return ""
	case is.Status == metav1.ConditionTrue:
		return corev1.EventTypeNormal
	}
	return corev1.EventTypeWarning
}

func progressLevel(_ *v1alpha1.PoSNetwork, is *metav1.Condition) string {
	switch is.Reason {
	case v1alpha1.ReasonStable:
		return ""
	case v1alpha1.ReasonScaleDownRefused:
		return corev1.EventTypeWarning
	}
	return corev1.EventTypeNormal
}
