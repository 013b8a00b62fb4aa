package workload

import (
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/view"
)

// longHalt is when a halt no longer counts as a short outage, and the pods may need a newer image for a recovery.
const longHalt = 15 * time.Minute

// mayEndHalt reports whether a halted chain may need the newest template: for a restore, for a recovery, or for its
// image. An image that was already waiting when the chain halted is no remedy, unless the halt lasts.
func (in *Input) mayEndHalt(now time.Time) bool {
	if in.Restore.Fill || in.Restore.Active || in.Recovery.Pending {
		return true
	}

	hasOtherImage := func(v *view.Pod) bool { return !in.HasNewestImage(v, in.Templates) }
	available := apimeta.FindStatusCondition(in.Network.Status.Conditions, v1alpha1.ConditionAvailable)
	if available == nil || !slices.ContainsFunc(in.Pods, hasOtherImage) {
		return false
	}
	haltedAt := available.LastTransitionTime.Time
	changedAt, err := time.Parse(time.RFC3339, in.StatefulSet.Annotations[desired.ImageChangedAnnotation])
	changedInHalt := err == nil && !changedAt.Before(haltedAt)
	return changedInHalt || now.Sub(haltedAt) >= longHalt
}

// recordImageChange gives want the time at which the image of the StatefulSet has last changed, if it ever has. image is
// the declared one of want.
func (in *Input) recordImageChange(want *appsv1.StatefulSet, image string, now time.Time) {
	changedAt := in.StatefulSet.Annotations[desired.ImageChangedAnnotation]
	if image != in.PodTemplate.DeclaredImage() {
		changedAt = now.UTC().Format(time.RFC3339)
	}
	if changedAt != "" {
		want.Annotations[desired.ImageChangedAnnotation] = changedAt
	}
}
