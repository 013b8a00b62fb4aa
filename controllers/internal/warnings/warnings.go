// Package warnings computes status.warning: the problems that do not stop payments. It also decides which changes of
// conditions become events.
package warnings

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/backup"
)

// tokenUpdateTimeout is how long a change of the clients' tokens may take before it counts as a failure.
const tokenUpdateTimeout = 5 * time.Minute

// declaredConditions are about what the spec declares beside the chain, in the order of status.warning.
// config/argocd/health.lua has a list too.
var declaredConditions = []string{
	v1alpha1.ConditionBackedUp, v1alpha1.ConditionBooksCurrent, v1alpha1.ConditionDesksReady, v1alpha1.ConditionClientsReady,
	v1alpha1.ConditionCertificatesReady, v1alpha1.ConditionStorageSynced, v1alpha1.ConditionStakeSynced,
	v1alpha1.ConditionDrainsProtected, v1alpha1.ConditionStorageSufficient, v1alpha1.ConditionLedgerProtected,
	v1alpha1.ConditionProtocolCurrent,
}

// backupFailureNames replace the reasons of BackedUp that do not say what they are about.
var backupFailureNames = map[string]string{
	v1alpha1.ReasonFailing: v1alpha1.ReasonBackupFailing,
	v1alpha1.ReasonBehind:  v1alpha1.ReasonBackupBehind,
	v1alpha1.ReasonGap:     v1alpha1.ReasonBackupGap,
}

// Warning is one without a condition, on which a pipeline would wait for a person.
type Warning struct {
	Name string
	// Advice is empty if the warning does not apply.
	Advice string
}

// Fill sets status.warning from the rest of the status. While anything is wrong, it also replaces the messages
// with which Degraded and Stalled say that all is well. Their status and reason stay.
func Fill(next *v1alpha1.PoSNetworkStatus, now time.Time, others ...Warning) {
	var all []string
	notes := chainNotes(next)
	for _, kind := range declaredConditions {
		if names := warningsOf(next, kind, now); len(names) > 0 {
			all = append(all, names...)
			notes = append(notes, fmt.Sprintf("%s: see the condition %s", strings.Join(names, ", "), kind))
		}
	}
	for _, w := range others {
		if w.Advice != "" {
			all = append(all, w.Name)
			notes = append(notes, w.Name+": "+w.Advice)
		}
	}
	next.Warning = strings.Join(all, ",")

	for i, c := range next.Conditions {
		isSummary := c.Type == v1alpha1.ConditionDegraded || c.Type == v1alpha1.ConditionStalled
		if isSummary && c.Status == metav1.ConditionFalse && len(notes) > 0 {
			next.Conditions[i].Message = strings.Join(notes, "; ")
		}
	}
}

// chainNotes point to what status.reason reports although the network is not Degraded.
func chainNotes(s *v1alpha1.PoSNetworkStatus) []string {
	switch {
	case apimeta.IsStatusConditionTrue(s.Conditions, v1alpha1.ConditionStalled):
		return []string{"a change waits for you: see the condition Stalled"}
	case apimeta.IsStatusConditionFalse(s.Conditions, v1alpha1.ConditionReady):
		return []string{"the network is not ready: see the condition Ready"}
	case s.Restore != nil && s.Restore.Hold == v1alpha1.HoldUntilOpened:
		return []string{"clients and desks wait for you: see status.restore"}
	}
	return nil
}

// warningsOf returns the entries of status.warning that a condition explains.
func warningsOf(s *v1alpha1.PoSNetworkStatus, kind string, now time.Time) (names []string) {
	if c := apimeta.FindStatusCondition(s.Conditions, kind); c != nil && fails(s, c, now) {
		names = failureNames(s, c)
	}
	if name := backup.Warning(s.Backup); kind == v1alpha1.ConditionBackedUp && name != "" {
		names = append(names, name)
	}
	return names
}

// fails reports whether a condition is False, and that is neither intended nor a change in progress.
func fails(s *v1alpha1.PoSNetworkStatus, c *metav1.Condition, now time.Time) bool {
	switch c.Reason {
	case v1alpha1.ReasonNotConfigured, v1alpha1.ReasonRehearsal:
		return false
	case v1alpha1.ReasonUpdatingTokens:
		return now.Sub(c.LastTransitionTime.Time) >= tokenUpdateTimeout
	case v1alpha1.ReasonStakeDiffers:
		return !apimeta.IsStatusConditionTrue(s.Conditions, v1alpha1.ConditionProgressing)
	}
	return c.Status == metav1.ConditionFalse
}

// failureNames say what fails, which a reason such as Failing does not.
func failureNames(s *v1alpha1.PoSNetworkStatus, c *metav1.Condition) []string {
	switch c.Type {
	case v1alpha1.ConditionBackedUp:
		return []string{cmp.Or(backupFailureNames[c.Reason], c.Reason)}
	case v1alpha1.ConditionBooksCurrent:
		return slices.Concat(
			worstDelivery(s.Exports, v1alpha1.ReasonExportFailing, v1alpha1.ReasonExportBehind),
			worstDelivery(s.Webhooks, v1alpha1.ReasonWebhookFailing, v1alpha1.ReasonWebhookBehind),
		)
	case v1alpha1.ConditionDesksReady:
		return []string{v1alpha1.ReasonDeskFailing}
	case v1alpha1.ConditionClientsReady:
		return []string{v1alpha1.ReasonClientsFailing}
	}
	return []string{c.Reason}
}

// worstDelivery returns the name for the worst state in a list; nothing if none fails or is behind.
func worstDelivery(list []v1alpha1.DeliveryStatus, failing, behind string) []string {
	has := func(state string) bool {
		return slices.ContainsFunc(list, func(d v1alpha1.DeliveryStatus) bool { return d.State == state })
	}
	switch {
	case has(v1alpha1.DeliveryFailing):
		return []string{failing}
	case has(v1alpha1.DeliveryBehind):
		return []string{behind}
	}
	return nil
}
