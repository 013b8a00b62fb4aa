package workload

import (
	"context"
	"fmt"
	"maps"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/view"
)

// The StatefulSet controller creates the claim of a reset pod before the operator can, and its template for claims is
// immutable. So when a claim is due and that template is outdated, the operator recreates the StatefulSet:
//
//  1. It stores what the new one inherits in a ConfigMap. After a crash here, the old one is still in charge.
//  2. It deletes the StatefulSet, and orphans its pods, revisions and claims. From now on nothing creates a claim from
//     the old template, and the ConfigMap stands in for the StatefulSet, also for the next operator.
//  3. Once the garbage collector has released everything, it creates the new one, which adopts the pods and revisions.
//  4. When no pod is left without a controller, it deletes the ConfigMap.

// Recreation is what a recreation of the StatefulSet means for the later steps. The zero value holds none of them.
type Recreation struct {
	// UnderWay means that no StatefulSet can be written, and that a deleted pod might not come back.
	UnderWay bool
	// Due means that a claim would still be created from the outdated template.
	Due bool
}

// RecreateStatefulSet does the next part of a recreation, or begins one. claimIsDue means that a pod is about to get a
// new volume claim. The result is valid after an error too.
func (s *Syncer) RecreateStatefulSet(ctx context.Context, in *Input, plan Plan, claimIsDue bool) (Recreation, error) {
	state := in.Recreation
	result := Recreation{UnderWay: state.UnderWay}
	if state.Record == nil && (in.StatefulSet == nil || !claimIsDue) {
		return result, nil
	}
	want, err := desired.StatefulSet(plan.Input)
	if err != nil {
		return result, nil //nolint:nilerr // ApplyStatefulSet reports it
	}

	cached := state.Live
	if !state.UnderWay {
		cached = in.StatefulSet
		result.Due = claimIsDue && cached != nil && claimsDiffer(want, cached)
	}
	if state.Record == nil && !result.Due {
		return result, nil
	}

	// With a cache that is behind, the record could be removed while it is the only copy.
	live := &appsv1.StatefulSet{}
	found, err := s.Objects.Get(ctx, want.Name, live)
	switch {
	case err != nil:
		return result, err
	case found && !kube.Owns(in.Network, live):
		return result, kube.Foreign(live)
	case found != (cached != nil), found && (live.UID != cached.UID || !live.DeletionTimestamp.IsZero()):
		return Recreation{UnderWay: true}, nil
	case !found && state.UnderWay:
		return result, s.createAgain(ctx, inherit(want, in.StatefulSet))
	case !result.Due:
		return s.finishRecreation(ctx, state, want, live)
	case plan.SpecInvalid || !view.GenerationObserved(live) || live.Status.UpdateRevision == "":
		return result, nil
	}

	if err := s.prepareRecreation(ctx, want, live); err != nil {
		return result, fmt.Errorf("recreate the StatefulSet for spec.storage: %w", err)
	}
	err = s.orphan(ctx, live)
	result.UnderWay = kube.Classify(err) != kube.ClassRefused // after any other error it may have been deleted
	return result, err
}

// claimsDiffer reports whether a StatefulSet would create claims with another class, size or access mode than want. It
// compares what was declared, since admission may adjust a template, and a default class is filled in only for each claim.
func claimsDiffer(want, live *appsv1.StatefulSet) bool {
	next, old := &want.Spec.VolumeClaimTemplates[0], &live.Spec.VolumeClaimTemplates[0]
	declared, known := old.Annotations[desired.StorageAnnotation]
	if !known {
		declared = desired.DescribeStorage(&old.Spec, *old.Spec.Resources.Requests.Storage())
	}

	// The description is the same for the default class and for "", which is no class.
	hasNoClass := func(c *corev1.PersistentVolumeClaim) bool {
		return c.Spec.StorageClassName != nil && *c.Spec.StorageClassName == ""
	}
	return declared != next.Annotations[desired.StorageAnnotation] || hasNoClass(old) != hasNoClass(next)
}

// inherit is want with the pod template, the replicas and the operator's annotations of the old StatefulSet.
func inherit(want, old *appsv1.StatefulSet) *appsv1.StatefulSet {
	next := want.DeepCopy()
	next.Spec.Replicas, next.Spec.Template = old.Spec.Replicas, old.Spec.Template
	maps.DeleteFunc(next.Annotations, func(key, _ string) bool { return isOwnKey(key) })
	for key, value := range old.Annotations {
		if isOwnKey(key) {
			next.Annotations[key] = value
		}
	}
	return next
}

func isOwnKey(key string) bool { return strings.HasPrefix(key, v1alpha1.Group+"/") }

// prepareRecreation makes sure that admission accepts the new StatefulSet, and stores what it inherits.
func (s *Syncer) prepareRecreation(ctx context.Context, want, live *appsv1.StatefulSet) error {
	next := inherit(want, live)
	err := s.Objects.DryRunner(next).Create(ctx, next)
	// The name and the quotas are checked last, and both are taken by the old StatefulSet.
	if err != nil && !apierrors.IsAlreadyExists(err) && !isQuotaRefusal(err.Error()) {
		return err
	}

	record := desired.Carry(live).ConfigMap(s.Objects.Network)
	stored, found, err := s.Objects.ApplyOver(ctx, record, nil)
	if err == nil && (len(found) > 0 || !maps.Equal(stored.(*corev1.ConfigMap).Data, record.Data)) {
		return fmt.Errorf("ConfigMap %s does not keep what the operator writes", record.Name)
	}
	return err
}

// orphan deletes a StatefulSet and nothing that it owns. It names no resource version: the status changes just when a
// pod is reset, and a retry could come after the claim.
func (s *Syncer) orphan(ctx context.Context, set *appsv1.StatefulSet) error {
	err := s.Objects.Writer("delete", set).Delete(ctx, set,
		client.Preconditions{UID: &set.UID}, client.PropagationPolicy(metav1.DeletePropagationOrphan))
	if err != nil {
		return fmt.Errorf("delete StatefulSet %s to recreate it for spec.storage: %w", set.Name, err)
	}
	s.Objects.Eventf(nil, corev1.EventTypeNormal, "RecreatingStatefulSet", "Reconcile",
		"Recreating StatefulSet %s, so that new volumes follow spec.storage; its pods keep running", set.Name)
	return nil
}

func (s *Syncer) createAgain(ctx context.Context, set *appsv1.StatefulSet) error {
	_, _, err := s.Objects.ApplyOver(ctx, set, nil)
	return kube.WithRemedy(err, fmt.Sprintf("no pod is created until that is allowed; to take the pod template from the spec instead, "+
		"which may restart the pods, run kubectl delete configmap %s", desired.CarriedName(set.Name)))
}

// finishRecreation gives the new StatefulSet the metadata of other clients, and removes the record once the pods do not
// need it. It also removes that of a recreation which is no longer due, or which has lost its pod template.
func (s *Syncer) finishRecreation(ctx context.Context, state view.Recreation, want, live *appsv1.StatefulSet) (Recreation, error) {
	result := Recreation{UnderWay: state.UnderWay}
	if state.UnderWay {
		return result, nil
	}

	if old := state.Carried; old != nil && state.Live != nil && live.UID != old.UID {
		// A patch, since the next apply would remove what an earlier one has set.
		next := live.DeepCopy()
		next.Labels = withForeign(next.Labels, old.Labels, want.Labels)
		next.Annotations = withForeign(next.Annotations, old.Annotations, want.Annotations)
		if err := s.Objects.Patch(ctx, live, next); err != nil {
			return result, err
		}
		result.UnderWay = next.ResourceVersion != live.ResourceVersion // the observed one is outdated now
	}
	if state.HasOrphans {
		return result, nil
	}
	return result, s.Objects.Delete(ctx, state.Record)
}

// withForeign adds the entries of old that are missing in have, unless they are the operator's or declared.
func withForeign(have, old, declared map[string]string) map[string]string {
	all := map[string]string{}
	maps.Copy(all, have)
	for key, value := range old {
		_, has := have[key]
		_, isDeclared := declared[key]
		if !has && !isDeclared && !isOwnKey(key) {
			all[key] = value
		}
	}
	return all
}
