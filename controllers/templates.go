package controllers

import (
	"context"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/policy"
)

// templateResult is the state of the pod templates once the StatefulSet is applied.
type templateResult struct {
	desired.Templates
	changing bool // the pod template changes in this reconcile
}

// chooseTemplate gives want the pod template that the StatefulSet is to have now, and returns the templates to record:
//
//   - the live one if frozen is set;
//   - the live one while the owner's choice is unchanged, even if this version renders it differently: an upgrade of
//     the operator restarts no pod;
//   - the last good one, while the spec still asks for one that failed, or when it asks for the good one again;
//   - else a new one, as in want.
func (r *Reconciler) chooseTemplate(
	ctx context.Context, o *observation, t desired.Templates, frozen bool, want *appsv1.StatefulSet,
) (desired.Templates, error) {
	inputs := want.Annotations[desired.PodInputsAnnotation]
	live := o.set.Annotations[desired.PodInputsAnnotation]
	if t.Failed != nil && t.Failed.Inputs != inputs {
		t.Failed = nil // the spec has changed: try the new template at once
	}

	switch {
	case frozen:
		keepTemplate(want, o.set)
	case desired.OfOtherNamespace(o.net, &o.set.Spec.Template.Spec):
		// The StatefulSet was restored from a backup. With any of its templates, nodes would seek their peers there.
		want.Annotations[desired.DeclaredRevisionsAnnotation] = "{}"
		want.Annotations[desired.TemplatesAnnotation] = "{}"
		return desired.Templates{}, nil
	case t.Failed != nil && o.hasOnlyPodsThat(t.Failed, (*podView).voting):
		recovered := t.Failed
		t.Failed = nil
		return t, r.restoreTemplate(ctx, o, want, recovered)
	case t.Failed != nil:
		return t, r.restoreTemplate(ctx, o, want, t.Good)
	case live != "" && live == inputs:
		keepTemplate(want, o.set)
		t.Good = o.renewMetadata(t.Good, want)
	case t.Good != nil && t.Good.Inputs == inputs:
		return t, r.restoreTemplate(ctx, o, want, t.Good)
	case t.Good == nil && !generationObserved(o.set):
		// The next reconcile decides whether the live template works. Until then there is nothing to roll back to.
		keepTemplate(want, o.set)
	}
	return t, nil
}

// renewMetadata gives the template in want the metadata of the spec, for pods that are created later: an admission
// policy may demand it. It returns the good template, which after such a change has no known revision yet.
func (o *observation) renewMetadata(good *desired.Template, want *appsv1.StatefulSet) *desired.Template {
	next := want.Spec.Template.DeepCopy()
	desired.InheritMetadata(o.net, &next.ObjectMeta)
	settled := good != nil && isLiveTemplate(o.set, good)
	if !settled || equality.Semantic.DeepEqual(&want.Spec.Template, next) {
		return good
	}

	want.Spec.Template = *next
	renewed := &desired.Template{Inputs: good.Inputs}
	for _, v := range o.pods {
		if good.Is(v.revision) && !slices.Contains(renewed.Same, v.revision) {
			renewed.Same = append(renewed.Same, v.revision)
		}
	}
	return renewed
}

// isLiveTemplate reports whether the StatefulSet certainly has a template now.
func isLiveTemplate(set *appsv1.StatefulSet, t *desired.Template) bool {
	return t.Revision == set.Status.UpdateRevision && generationObserved(set)
}

func keepTemplate(want, live *appsv1.StatefulSet) {
	want.Spec.Template = live.Spec.Template
	want.Annotations[desired.PodInputsAnnotation] = live.Annotations[desired.PodInputsAnnotation]
}

// restoreTemplate copies an earlier template from its ControllerRevision into want.
func (r *Reconciler) restoreTemplate(ctx context.Context, o *observation, want *appsv1.StatefulSet, t *desired.Template) error {
	if isLiveTemplate(o.set, t) {
		keepTemplate(want, o.set)
		return nil
	}

	revision := &appsv1.ControllerRevision{}
	found, err := read(ctx, r.Reader, o.net, t.Revision, revision)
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
func (o *observation) newestTemplateWorks(pods []policy.RolloutPod, t desired.Templates, stake policy.StakeFacts) bool {
	var votingStake, votingPods uint64
	for _, pod := range pods {
		// Without a good template, a pod that votes is enough, even before it signs again.
		proven := pod.Voting && (pod.SignsAgain || t.Good == nil)
		if proven && o.hasNewest(o.pod(pod.Ordinal), t) {
			votingStake += pod.Stake
			votingPods++
		}
	}
	return stake.TemplateWorks(votingStake, votingPods)
}

func (o *observation) liveTemplate() *desired.Template {
	return &desired.Template{Revision: o.set.Status.UpdateRevision, Inputs: o.set.Annotations[desired.PodInputsAnnotation]}
}

// liveTemplateAsGood is the live template as the successor of the last good one.
func (o *observation) liveTemplateAsGood(last *desired.Template) *desired.Template {
	good := o.liveTemplate()
	if last.Is(good.Revision) {
		good.Same = last.Same
	}
	return good
}

// failedTemplate is the template that is not to be tried again; nil if there is none.
func (o *observation) failedTemplate(t desired.Templates, rollout policy.RolloutDecision, hasGenesis bool) *desired.Template {
	live := o.liveTemplate()
	if len(rollout.Failed) > 0 {
		live.Why = rollout.Why
	} else if o.refusal.current {
		live.Why = "the API server refuses pods of the new template: " + o.refusal.why
	}

	failed := t.Failed
	if failed != nil && o.hasOnlyPodsThat(failed, func(v *podView) bool { return v.machineDown }) {
		failed = nil // it was blamed before the machine was known to be down
	}

	// After `kubectl rollout restart` the owner's choice is the same, and there is nothing to roll back to.
	canRollBack := t.Good != nil && t.Good.Inputs != live.Inputs
	if hasGenesis && live.Why != "" && canRollBack {
		failed = live
	}
	if failed != nil && o.haltAllowed() && o.hasOnlyPodsThat(failed, (*podView).unschedulable) {
		return nil // the owner does not wait for a lost machine
	}
	return failed
}

// outdated reports whether a pod has to be replaced for the newest template. A pod of a failed template that was rolled
// back may still recover, so it stays, unless the chain is halted and needs it.
func (o *observation) outdated(v *podView, t desired.Templates) bool {
	if o.set == nil || o.set.Status.UpdateRevision == "" || o.hasNewest(v, t) {
		return false
	}
	newest := o.set.Status.UpdateRevision
	leftAsItIs := t.Failed != nil && t.Good != nil && v.revision == t.Failed.Revision && newest == t.Good.Revision
	return !leftAsItIs || o.chain == nil || o.chain.halted
}

// hasNewest reports whether a pod has the newest template, apart from metadata that the operator adds to the pod itself.
func (o *observation) hasNewest(v *podView, t desired.Templates) bool {
	newest := o.set.Status.UpdateRevision
	return v.revision == newest || t.Good.Is(newest) && t.Good.Is(v.revision)
}

// hasOnlyPodsThat reports whether a template has at least one pod, and each of its pods matches.
func (o *observation) hasOnlyPodsThat(t *desired.Template, matches func(*podView) bool) bool {
	pods := filter(o.pods, func(v *podView) bool { return v.revision == t.Revision })
	return len(pods) > 0 && every(pods, matches)
}
