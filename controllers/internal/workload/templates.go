package workload

import (
	"context"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/lists"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/controllers/policy"
)

// reviewFailed returns the templates without a failed one that is to be tried again. resumed is why, if it was refused.
func (s *Syncer) reviewFailed(
	ctx context.Context, in *Input, t desired.Templates, frozen bool, want *appsv1.StatefulSet,
) (reviewed desired.Templates, resumed retry) {
	if t.Failed != nil && t.Failed.Inputs != want.Annotations[desired.PodInputsAnnotation] {
		t.Failed = nil // the spec has changed: try the new template at once
	}
	if !frozen {
		t.Failed, resumed = s.retryRefused(ctx, in, t.Failed, want)
	}
	return t, resumed
}

// chooseTemplate gives want the pod template that the StatefulSet is to have now, and returns the templates to record:
//
//   - the live one if frozen is set;
//   - a new one, if it corrects a cluster domain in which pods find no peer;
//   - the live one while the owner's choice is unchanged, even if this version renders it differently: an upgrade of
//     the operator restarts no pod;
//   - the last good one, while the spec still asks for one that failed, or when it asks for the good one again;
//   - else a new one, as in want.
func (s *Syncer) chooseTemplate(
	ctx context.Context, in *Input, t desired.Templates, frozen bool, want *appsv1.StatefulSet,
) (desired.Templates, error) {
	inputs := want.Annotations[desired.PodInputsAnnotation]
	live := in.StatefulSet.Annotations[desired.PodInputsAnnotation]

	switch {
	case frozen:
		keepTemplate(want, in.StatefulSet)
		if in.PodRefusal.Why != "" {
			t.Good = in.renewMetadata(t.Good, want)
		}
	case desired.OfOtherNamespace(in.Network, &in.StatefulSet.Spec.Template.Spec):
		// The StatefulSet was restored from a backup. With any of its templates, nodes would seek their peers there.
		want.Annotations[desired.DeclaredRevisionsAnnotation] = "{}"
		want.Annotations[desired.TemplatesAnnotation] = "{}"
		return desired.Templates{}, nil
	case t.Failed == nil && live == inputs && in.correctsDomain(want):
		want.Annotations[desired.DeclaredRevisionsAnnotation] = "{}" // the new revision is no edit
		if t.Good != nil && view.IsLiveTemplate(in.StatefulSet, t.Good) {
			t.Good = in.Renewed(t.Good, "") // pods that work need no restart
		}
	case t.Failed != nil && in.hasOnlyPodsThat(t.Failed, (*view.Pod).Voting):
		recovered := t.Failed
		t.Failed = nil
		if !view.IsLiveTemplate(in.StatefulSet, recovered) {
			return t, s.restoreTemplate(ctx, in, want, recovered)
		}
		keepTemplate(want, in.StatefulSet)
		t.Good = in.renewMetadata(t.Good, want)
	case t.Failed != nil && t.Good != nil && live != t.Good.Inputs:
		return t, s.restoreTemplate(ctx, in, want, t.Good)
	case t.Failed != nil, live != "" && live == inputs:
		keepTemplate(want, in.StatefulSet)
		t.Good = in.renewMetadata(t.Good, want)
	case t.Good != nil && t.Good.Inputs == inputs:
		return t, s.restoreTemplate(ctx, in, want, t.Good)
	case t.Good == nil && !view.GenerationObserved(in.StatefulSet):
		// The next reconcile decides whether the live template works. Until then there is nothing to roll back to.
		keepTemplate(want, in.StatefulSet)
	}
	return t, nil
}

// correctsDomain reports whether pods find no peer in the cluster domain of the live template, and want has another.
func (in *Input) correctsDomain(want *appsv1.StatefulSet) bool {
	differs := desired.ClusterDomainOf(&want.Spec.Template.Spec) != in.TemplateDomain()
	return differs && in.TemplateIsolates() && view.GenerationObserved(in.StatefulSet)
}

// renewMetadata gives the template in want the metadata of the spec, for pods that are created later: an admission
// policy may demand it. It returns the good template, which after such a change has no known revision yet.
func (in *Input) renewMetadata(good *desired.Template, want *appsv1.StatefulSet) *desired.Template {
	next := want.Spec.Template.DeepCopy()
	desired.InheritMetadata(in.Network, &next.ObjectMeta)
	if equality.Semantic.DeepEqual(&want.Spec.Template, next) || !view.GenerationObserved(in.StatefulSet) {
		return good
	}

	if good == nil || !view.IsLiveTemplate(in.StatefulSet, good) {
		// Pods that already have this unproven template would restart once more. Only a refused pod is worth that.
		if in.PodRefusal.Why != "" {
			want.Spec.Template = *next
		}
		return good
	}

	want.Spec.Template = *next
	return in.Renewed(good, "")
}

func keepTemplate(want, live *appsv1.StatefulSet) {
	want.Spec.Template = live.Spec.Template
	want.Annotations[desired.PodInputsAnnotation] = live.Annotations[desired.PodInputsAnnotation]
}

// restoreTemplate copies an earlier template from its ControllerRevision into want.
func (s *Syncer) restoreTemplate(ctx context.Context, in *Input, want *appsv1.StatefulSet, t *desired.Template) error {
	if view.IsLiveTemplate(in.StatefulSet, t) {
		keepTemplate(want, in.StatefulSet)
		return nil
	}

	revision := &appsv1.ControllerRevision{}
	found, err := s.Objects.Get(ctx, t.Revision, revision)
	if err != nil {
		return err
	}
	if !found {
		log.FromContext(ctx).Info("earlier pod template missing from the history of the StatefulSet", "revision", t.Revision)
		delete(want.Annotations, desired.DeclaredRevisionsAnnotation) // this version may render it differently
		return nil
	}

	template, err := desired.RevisionTemplate(revision)
	if err != nil {
		return err
	}
	want.Spec.Template = *template
	want.Annotations[desired.PodInputsAnnotation] = t.Inputs
	return nil
}

// newestTemplateWorks reports whether pods with a quorum of stake vote on the newest template.
func (in *Input) newestTemplateWorks(pods []policy.RolloutPod, t desired.Templates, stake policy.StakeFacts) bool {
	var votingStake, votingPods uint64
	for _, pod := range pods {
		// Without a good template, a pod that votes is enough, even before it signs again.
		proven := pod.Voting && (pod.SignsAgain || t.Good == nil)
		if proven && in.HasNewest(in.Pod(pod.Ordinal), t) {
			votingStake += pod.Stake
			votingPods++
		}
	}
	return stake.TemplateWorks(votingStake, votingPods)
}

// liveTemplateAsGood is the live template as the successor of the last good one.
func (in *Input) liveTemplateAsGood(last *desired.Template) *desired.Template {
	good := in.LiveTemplate()
	if last.Is(good.Revision) {
		good.Same = last.Same
	}
	return good
}

// failedTemplate is the template that is not to be tried again; nil if there is none.
func (in *Input) failedTemplate(t desired.Templates, rollout policy.RolloutDecision, hasGenesis bool) *desired.Template {
	live := in.LiveTemplate()
	if len(rollout.Failed) > 0 {
		live.Why = rollout.Why
	} else if in.PodRefusal.Current && !in.hasUpgradedPod(t.Good) {
		live.Why = refusalPrefix + in.PodRefusal.Why
		live.Refused = true
	}

	failed := t.Failed
	if failed != nil && in.hasOnlyPodsThat(failed, func(v *view.Pod) bool { return v.MachineDown }) {
		failed = nil // it was blamed before the machine was known to be down
	}

	// After `kubectl rollout restart` the owner's choice is the same, and there is nothing to roll back to.
	canRollBack := t.Good != nil && t.Good.Inputs != live.Inputs
	if hasGenesis && live.Why != "" && canRollBack {
		failed = live
	}
	if failed != nil && in.HaltAllowed() && in.hasOnlyPodsThat(failed, (*view.Pod).Unschedulable) {
		return nil // the owner does not wait for a lost machine
	}
	return failed
}

// hasUpgradedPod reports whether a pod votes with the newest image, and a return to the good template would downgrade it.
func (in *Input) hasUpgradedPod(good *desired.Template) bool {
	hasNewestImage := func(v *view.Pod) bool { return in.HasNewestImage(v, in.Templates) }
	goodIsOlder := slices.ContainsFunc(in.Pods, func(v *view.Pod) bool { return good.Is(v.Revision) && !hasNewestImage(v) })
	return goodIsOlder && slices.ContainsFunc(in.Pods, func(v *view.Pod) bool { return v.Voting() && hasNewestImage(v) })
}

// hasOnlyPodsThat reports whether a template has at least one pod, and each of its pods matches.
func (in *Input) hasOnlyPodsThat(t *desired.Template, matches func(*view.Pod) bool) bool {
	pods := lists.Filter(in.Pods, func(v *view.Pod) bool { return v.Revision == t.Revision })
	return len(pods) > 0 && lists.Every(pods, matches)
}
