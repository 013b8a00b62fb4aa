package volumes

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/controllers/internal/view"
)

// ResetForRestore deletes the volume claims and the pods of some ordinals, both by UID, so that the next pods restore
// the backup. After a crash between the two deletions, the next reconcile finds the same pod.
func (s *Syncer) ResetForRestore(ctx context.Context, in *Input, ordinals []int32) error {
	for _, ordinal := range ordinals {
		v, claim := in.Pod(ordinal), in.Claim(ordinal)
		if claim == nil || !v.Pod.DeletionTimestamp.IsZero() || !view.GenerationObserved(in.StatefulSet) {
			continue
		}

		err := s.Objects.Writer("delete", claim).Delete(ctx, claim, client.Preconditions{UID: &claim.UID})
		if client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("delete the volume claim %s for the restore: %w", claim.Name, err)
		}
		err = s.Objects.Writer("delete", v.Pod).Delete(ctx, v.Pod, client.Preconditions{UID: &v.Pod.UID})
		if client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("delete the pod %s for the restore: %w", v.Pod.Name, err)
		}
		s.Objects.Eventf(v.Pod, corev1.EventTypeNormal, "ResetForRestore", "Restore",
			"Deleted %s and %s, so that the pod restores the backup: its keys had no stake, and another pod has all its blocks",
			v.Pod.Name, claim.Name)
	}
	return nil
}
