package workload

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
	"github.com/posnet/posnet/controllers/internal/preflight"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/internal/view"
)

// Plan is what the objects of a network are to be.
type Plan struct {
	Input       desired.Input // without the trusted block
	SpecInvalid bool          // the pod template must not change
	Waits       bool          // pods of the declared template could not start, see Waits
	HasGenesis  bool
}

// Change is a plan with what the earlier steps of a reconcile add to it.
type Change struct {
	Plan      Plan
	Templates desired.Templates // the good and the failed pod template, as decided
	// Recreating means that only the claims can be written, see [Recreation].
	Recreating bool
	// EnsureClaims runs right before the StatefulSet is written, since its pods must not create their own claims.
	EnsureClaims func(context.Context) (problem.List, error)
}

// ApplyStatefulSet applies the StatefulSet, after the volume claims that its pods need. Its results are valid after an
// error too.
func (s *Syncer) ApplyStatefulSet(ctx context.Context, in *Input, change Change) (view.TemplateResult, problem.List, error) {
	plan := change.Plan
	unchanged := view.TemplateResult{Templates: change.Templates}
	want, err := desired.StatefulSet(plan.Input)
	if err != nil {
		return unchanged, nil, problem.Blocked(v1alpha1.ReasonInvalidSpec, "%v", err)
	}
	if in.StatefulSet == nil && plan.SpecInvalid && !plan.HasGenesis {
		return unchanged, nil, nil // the genesis would keep the result of a wrong spec permanently
	}
	if in.StatefulSet == nil && plan.Waits {
		return unchanged, nil, nil
	}

	claimProblems, err := change.EnsureClaims(ctx)
	if err != nil || change.Recreating {
		return unchanged, claimProblems, err
	}

	if in.StatefulSet == nil {
		in.recordImages(want, plan.Input)
		stored, found, err := s.Objects.ApplyOver(ctx, want, nil)
		if err == nil && len(found) == 0 {
			s.Memory.rememberWrite(want, stored)
		}
		return unchanged, slices.Concat(claimProblems, found), err
	}
	result, found, err := s.updateStatefulSet(ctx, in, change, want)
	return result, slices.Concat(claimProblems, found, in.diagnoseRewrite()), err
}

// updateStatefulSet gives an existing StatefulSet the values of want, with the pod template that it is to have now.
func (s *Syncer) updateStatefulSet(
	ctx context.Context, in *Input, change Change, want *appsv1.StatefulSet,
) (view.TemplateResult, problem.List, error) {
	plan := change.Plan
	result := view.TemplateResult{Templates: change.Templates}
	in.DeclaredRevisions.Annotate(want, desired.DeclaredRevisionsAnnotation)
	blocked, err := s.checkNewTemplate(ctx, in, plan, want)
	if err != nil {
		return result, nil, err
	}

	frozen := plan.SpecInvalid || plan.Waits || len(blocked) > 0
	templates, resumed := s.reviewFailed(ctx, in, change.Templates, frozen, want)
	result.Templates, err = s.chooseTemplate(ctx, in, templates, frozen, want)
	if err != nil {
		return result, blocked, err
	}
	if text := result.Text(); text != "" {
		want.Annotations[desired.TemplatesAnnotation] = text
	}
	image := in.recordImages(want, plan.Input)
	in.recordImageChange(want, image, s.Now())
	// volumeClaimTemplates are immutable, and another version may render them differently. See recreate.go.
	want.Spec.VolumeClaimTemplates = in.StatefulSet.Spec.VolumeClaimTemplates
	otherInputs := want.Annotations[desired.PodInputsAnnotation] != in.StatefulSet.Annotations[desired.PodInputsAnnotation]
	result.Changing = otherInputs || in.correctsDomain(want)

	if !result.Changing && s.Memory.onlyMakesARevision(in, want) {
		return result, blocked, nil
	}

	base := in.StatefulSet
	if result.Changing {
		base, err = s.discardTemplateEdit(ctx, in)
		if err != nil {
			return result, blocked, err
		}
	}

	// The template and the records in want come from a read that may be seconds old.
	stored, found, err := s.Objects.ApplyOver(ctx, want, &base.ObjectMeta)
	if err == nil && len(found) == 0 {
		s.Memory.rememberWrite(want, stored)
		s.recordResumption(in, resumed)
		s.emitImageChange(in, image, desired.ImageOf(&stored.(*appsv1.StatefulSet).Spec.Template.Spec), result.Failed)
		found = diagnoseReplicas(want, stored.(*appsv1.StatefulSet))
	}
	return result, slices.Concat(blocked, found), err
}

// checkNewTemplate reports an object that the template in want lacks, if it is new and would replace the pods of a
// running chain. The operator's own objects have been applied before.
func (s *Syncer) checkNewTemplate(
	ctx context.Context, in *Input, plan Plan, want *appsv1.StatefulSet,
) (found problem.List, err error) {
	isNew := want.Annotations[desired.PodInputsAnnotation] != in.StatefulSet.Annotations[desired.PodInputsAnnotation]
	runs := plan.HasGenesis && *in.StatefulSet.Spec.Replicas > 0 && !in.Restore.Fill
	if !isNew || !runs || plan.SpecInvalid || plan.Waits {
		return nil, nil
	}

	missing, err := preflight.Missing(&want.Spec.Template.Spec, func(ref preflight.Reference) (preflight.Object, error) {
		return s.Objects.Resolve(ctx, ref)
	})
	if missing != "" {
		found.Add(v1alpha1.ReasonRolloutBlocked,
			"on the new template, %s, or correct the spec; until then the pods stay on the last template that worked", missing)
	}
	return problem.MayPass(found...), err // a Secret may be applied just after the spec
}

// DisableRollingUpdate leaves replacing pods to the operator, and returns the StatefulSet as it is then. Type and
// partition change in one write, since a remaining partition would keep pods on old templates.
func (s *Syncer) DisableRollingUpdate(ctx context.Context, set *appsv1.StatefulSet) (*appsv1.StatefulSet, error) {
	if set == nil || set.Spec.UpdateStrategy.Type == appsv1.OnDeleteStatefulSetStrategyType {
		return set, nil
	}
	next := set.DeepCopy()
	next.Spec.UpdateStrategy = appsv1.StatefulSetUpdateStrategy{Type: appsv1.OnDeleteStatefulSetStrategyType}
	if err := s.Objects.Patch(ctx, set, next); err != nil {
		return set, err
	}
	return next, nil
}

// retriggerInterval is how often the StatefulSet controller is asked to create missing pods. Its own backoff reaches
// 15 minutes.
const retriggerInterval = 30 * time.Second

// RetryMissingPods annotates the StatefulSet, so that its controller tries to create missing pods at once.
func (s *Syncer) RetryMissingPods(ctx context.Context, in *Input) error {
	m, now := s.Memory, s.Now()
	missingForLong := !in.MissingSince.IsZero() && now.Sub(in.MissingSince) >= retriggerInterval
	if in.StatefulSet == nil || !missingForLong || now.Sub(m.retriggered) < retriggerInterval {
		return nil
	}

	if len(in.Rewrite.Next) > 0 {
		return nil // each annotation would make a revision, and push the recorded one out of the history
	}

	set := &appsv1.StatefulSet{}
	if err := s.Objects.Cache.Get(ctx, client.ObjectKeyFromObject(in.StatefulSet), set); err != nil {
		return fmt.Errorf("get StatefulSet: %w", err)
	}
	next := set.DeepCopy()
	metav1.SetMetaDataAnnotation(&next.ObjectMeta, desired.RetriggeredAnnotation, now.UTC().Format(time.RFC3339))
	if err := s.Objects.Patch(ctx, set, next); err != nil {
		return err
	}
	m.retriggered = now
	return nil
}
