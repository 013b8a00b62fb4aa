package volumes

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/controllers/policy"
)

// ResetForRestore deletes the volume claims and the pods of some ordinals, both by UID, so that the next pods restore
// the backup. After a crash between the two deletions, the next reconcile finds the same pod.
//
// A user's claim blocks the restore: a rollout would give it to a new pod, which restores nothing and is never reset.
func (s *Syncer) ResetForRestore(ctx context.Context, in *Input, ordinals []int32) error {
	var ofUser []int32
	for _, ordinal := range ordinals {
		v, claim := in.Pod(ordinal), in.Claim(ordinal)
		if in.IsUserClaim(claim) && claim.DeletionTimestamp.IsZero() {
			ofUser = append(ofUser, ordinal)
		}
		if claim == nil || in.IsUserClaim(claim) || !v.Pod.DeletionTimestamp.IsZero() || !view.GenerationObserved(in.StatefulSet) {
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

	if len(ofUser) > 0 {
		return problem.Blocked(v1alpha1.ReasonRestoreFailed, "the restore needs empty volumes for %s: "+
			"delete their claims and pods yourself, because %s", policy.Names(ofUser), in.labelAdvice(ofUser))
	}
	return nil
}
