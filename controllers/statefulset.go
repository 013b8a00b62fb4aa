package controllers

import (
	"context"
	"fmt"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
)

// generationObserved reports whether the status of a StatefulSet describes its current spec.
func generationObserved(set *appsv1.StatefulSet) bool {
	return set.Status.ObservedGeneration == set.Generation
}

// applyStatefulSet applies the StatefulSet, after the volume claims that its pods need.
func (r *Reconciler) applyStatefulSet(
	ctx context.Context, o *observation, plan workloadPlan, templates desired.Templates, want *appsv1.StatefulSet,
) (templateResult, problems, error) {
	result := templateResult{Templates: templates}
	if o.set == nil && plan.specInvalid && !plan.hasGenesis {
		return result, nil, nil // the genesis would keep the result of a wrong spec permanently
	}
	if o.set == nil && plan.waits {
		return result, nil, nil
	}

	claimProblems, err := r.ensureClaims(ctx, o, plan.claims)
	if err != nil {
		return result, nil, err
	}

	if o.set == nil {
		found, err := r.apply(ctx, o.net, want)
		return result, slices.Concat(claimProblems, found), err
	}

	if text := o.declared.Text(); text != "" {
		want.Annotations[desired.DeclaredRevisionsAnnotation] = text
	}
	result.Templates, err = r.chooseTemplate(ctx, o, templates, plan.specInvalid || plan.waits, want)
	if err != nil {
		return result, claimProblems, err
	}
	if text := result.Text(); text != "" {
		want.Annotations[desired.TemplatesAnnotation] = text
	}
	// volumeClaimTemplates are immutable, and another version may render them differently.
	want.Spec.VolumeClaimTemplates = o.set.Spec.VolumeClaimTemplates
	result.changing = want.Annotations[desired.PodInputsAnnotation] != o.set.Annotations[desired.PodInputsAnnotation]

	base := o.set
	if result.changing {
		base, err = r.discardTemplateEdit(ctx, o)
		if err != nil {
			return result, claimProblems, err
		}
	}

	// The template and the records in want come from a read that may be seconds old.
	found, err := r.applyOver(ctx, o.net, want, &base.ObjectMeta)
	return result, slices.Concat(claimProblems, found), err
}

// disableRollingUpdate leaves replacing pods to the operator, and returns the StatefulSet as it is then. Type and
// partition change in one write, since a remaining partition would keep pods on old templates.
func (r *Reconciler) disableRollingUpdate(ctx context.Context, set *appsv1.StatefulSet) (*appsv1.StatefulSet, error) {
	if set == nil || set.Spec.UpdateStrategy.Type == appsv1.OnDeleteStatefulSetStrategyType {
		return set, nil
	}
	next := set.DeepCopy()
	next.Spec.UpdateStrategy = appsv1.StatefulSetUpdateStrategy{Type: appsv1.OnDeleteStatefulSetStrategyType}
	return next, r.patchIfChanged(ctx, set, next)
}

// retriggerInterval is how often the StatefulSet controller is asked to create missing pods. Its own backoff reaches
// 15 minutes.
const retriggerInterval = 30 * time.Second

// retryMissingPods annotates the StatefulSet, so that its controller tries to create missing pods at once.
func (r *Reconciler) retryMissingPods(ctx context.Context, n *v1alpha1.PoSNetwork, observed *appsv1.StatefulSet) error {
	m, now := r.memoryOf(n), r.Now()
	missingForLong := !m.missingSince.IsZero() && now.Sub(m.missingSince) >= retriggerInterval
	if observed == nil || !missingForLong || now.Sub(m.retriggered) < retriggerInterval {
		return nil
	}
	m.retriggered = now

	set := &appsv1.StatefulSet{}
	if err := r.Client.Get(ctx, client.ObjectKeyFromObject(observed), set); err != nil {
		return fmt.Errorf("get StatefulSet: %w", err)
	}
	next := set.DeepCopy()
	metav1.SetMetaDataAnnotation(&next.ObjectMeta, desired.RetriggeredAnnotation, now.UTC().Format(time.RFC3339))
	return r.patchIfChanged(ctx, set, next)
}
