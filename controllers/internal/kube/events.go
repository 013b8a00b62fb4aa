package kube

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/controllers/internal/problem"
)

// Eventf emits and logs an event about the network. related is the other object that it concerns, or nil.
func (k *Objects) Eventf(related runtime.Object, level, reason, action, format string, args ...any) {
	message := problem.Message(fmt.Sprintf(format, args...), k.Network.Namespace, problem.MaxMessage)
	k.Events.Eventf(k.Network, related, level, reason, action, "%s", message)

	logLevel := slog.LevelInfo
	if level == corev1.EventTypeWarning {
		logLevel = slog.LevelWarn
	}
	k.Log.LogAttrs(context.Background(), logLevel, message, slog.String("reason", reason), podAttr(related))
}

const (
	// warningMaxAge is how old a warning may be to explain the present state. Kubernetes repeats ongoing ones, some
	// only every 1000 s.
	warningMaxAge = 20 * time.Minute

	// FailedCreate is the reason of events for pods that the API server refuses.
	FailedCreate = "FailedCreate"
	// FailedPull is the reason of events for images that the kubelet cannot pull.
	FailedPull = "Failed"
	// AnyReason selects events regardless of their reason.
	AnyReason = ""
)

// LastWarning returns the message and the time of the newest recent warning event about an object.
func (k *Objects) LastWarning(
	ctx context.Context, uid types.UID, reason string,
) (message string, newest time.Time, err error) {
	var list corev1.EventList
	aboutObject := client.MatchingFields{"involvedObject.uid": string(uid)}
	if err := k.APIReader.List(ctx, &list, client.InNamespace(k.Network.Namespace), aboutObject); err != nil {
		return "", time.Time{}, fmt.Errorf("list events: %w", err)
	}

	now := k.Now()
	for _, e := range list.Items {
		if reason != AnyReason && e.Reason != reason {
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
