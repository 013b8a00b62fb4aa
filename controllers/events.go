package controllers

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
)

const (
	// warningMaxAge is how old a warning may be to explain the present state. Kubernetes repeats ongoing ones, some
	// only every 1000 s.
	warningMaxAge = 20 * time.Minute

	// failedCreate is the reason of events for pods that the API server refuses.
	failedCreate = "FailedCreate"
	// failedPull is the reason of events for images that the kubelet cannot pull.
	failedPull = "Failed"
	// anyReason selects events regardless of their reason.
	anyReason = ""
)

// lastWarning returns the message and the time of the newest recent warning event about an object.
func (r *Reconciler) lastWarning(
	ctx context.Context, namespace string, uid types.UID, reason string,
) (message string, newest time.Time, err error) {
	var list corev1.EventList
	aboutObject := client.MatchingFields{"involvedObject.uid": string(uid)}
	if err := r.Reader.List(ctx, &list, client.InNamespace(namespace), aboutObject); err != nil {
		return "", time.Time{}, fmt.Errorf("list events: %w", err)
	}

	now := r.Now()
	for _, e := range list.Items {
		if reason != anyReason && e.Reason != reason {
			continue
		}
		if at := lastSeen(&e); isRecentWarning(&e, now) && at.After(newest) {
			newest = at
			message = strings.TrimSpace(e.Message)
		}
	}
	return message, newest, nil
}

// isRecentWarning reports whether an event may explain the present state. Those of the kubelet that only repeat the
// state of a container, such as "Error: ImagePullBackOff", do not.
func isRecentWarning(e *corev1.Event, now time.Time) bool {
	repeatsState := strings.HasPrefix(e.Message, "Error: ")
	return e.Type == corev1.EventTypeWarning && !repeatsState && now.Sub(lastSeen(e)) < warningMaxAge
}

// lastSeen is when an event last occurred. Which field has that depends on the API that wrote it.
func lastSeen(e *corev1.Event) time.Time {
	series := cmp.Or(e.Series, &corev1.EventSeries{})
	times := []time.Time{e.LastTimestamp.Time, e.EventTime.Time, series.LastObservedTime.Time}
	return slices.MaxFunc(times, time.Time.Compare)
}

// emitEvents emits an event for each change of a condition that users wait for or must act on.
func (r *Reconciler) emitEvents(n *v1alpha1.PoSNetwork, old, next *v1alpha1.PoSNetworkStatus) {
	for _, kind := range []string{
		v1alpha1.ConditionReady, v1alpha1.ConditionDegraded, v1alpha1.ConditionProgressing, v1alpha1.ConditionFaultTolerant,
	} {
		was, is := apimeta.FindStatusCondition(old.Conditions, kind), apimeta.FindStatusCondition(next.Conditions, kind)
		if is == nil || (was != nil && was.Status == is.Status && was.Reason == is.Reason) {
			continue
		}
		noteworthy := is.Status == metav1.ConditionTrue
		if kind == v1alpha1.ConditionProgressing {
			noteworthy = is.Reason != v1alpha1.ReasonStable
		}
		level := corev1.EventTypeNormal
		if kind == v1alpha1.ConditionDegraded || is.Reason == v1alpha1.ReasonScaleDownRefused {
			level = corev1.EventTypeWarning
		}
		if kind == v1alpha1.ConditionFaultTolerant { // no disruption budget protects the only relay
			noteworthy = is.Reason == v1alpha1.ReasonOnlyRelay
			level = corev1.EventTypeWarning
		}
		if noteworthy {
			r.Events.Eventf(n, nil, level, is.Reason, "Reconcile", "%s", is.Message)
		}
	}
}
