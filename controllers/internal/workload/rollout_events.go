package workload

import (
	"context"
	"fmt"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/lists"
	"github.com/posnet/posnet/controllers/internal/templatediff"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/controllers/policy"
)

// maxNamedChanges keeps the event of a replacement readable.
const maxNamedChanges = 6

// emitReplacement says that a pod is being replaced, and what its successor has differently.
func (s *Syncer) emitReplacement(ctx context.Context, in *Input, v *view.Pod) {
	changes := policy.FirstOf(s.describeChanges(ctx, in, v), maxNamedChanges, ", ", ": %s")
	s.Objects.Eventf(v.Pod, corev1.EventTypeNormal, "RestartingPod", "ReplacePod",
		"Replacing %s to roll out a changed pod template%.900s", v.Pod.Name, changes) // an event has at most 1,024 bytes
}

// describeChanges lists the differences between a pod's template and the newest one. It lists none if the pod's
// revision cannot be read, which must not hold up a rollout.
func (s *Syncer) describeChanges(ctx context.Context, in *Input, v *view.Pod) []string {
	revision := &appsv1.ControllerRevision{}
	found, err := s.Objects.Get(ctx, v.Revision, revision)
	if err != nil || !found {
		return nil
	}
	old, err := desired.RevisionTemplate(revision)
	if err != nil {
		return nil
	}
	changes, err := templatediff.Changes(old, &in.StatefulSet.Spec.Template)
	if err != nil {
		return nil
	}

	// Only images and resources are shown with their values: a variable or an annotation may hold a secret.
	var withValues, others []string
	for _, c := range changes {
		isPublic := strings.HasSuffix(c.Path, "].image") || strings.Contains(c.Path, "].resources.")
		if isPublic && c.From != nil && c.To != nil {
			withValues = append(withValues, fmt.Sprintf("%s from %v to %v", c.Path, c.From, c.To))
		} else {
			others = append(others, c.Path)
		}
	}
	return slices.Concat(withValues, others)
}

// emitImageChange names both images, if the StatefulSet has just got another one. admitted is what admission has made of
// the declared image to. failed may be nil.
func (s *Syncer) emitImageChange(in *Input, to, admitted string, failed *desired.Template) {
	from := in.PodTemplate.DeclaredImage()
	bySpec := desired.Image(in.Network, from)
	switch {
	case from == to || admitted == in.TemplateImage():
	case failed != nil:
		s.Objects.Eventf(nil, corev1.EventTypeWarning, "ImageReverted", "ReplacePod",
			"Reverted the image from %s to %s, because the rollout is blocked", from, to)
	case bySpec != to && bySpec != admitted: // a part changes that the spec leaves out
		s.Objects.Eventf(nil, corev1.EventTypeWarning, "ImageChanged", "ReplacePod",
			"Changed the image from %s to the network's default %s, because spec.image no longer sets it; "+
				"an older release may refuse the nodes' data, so set spec.image in the manifest that you apply", from, to)
	default:
		s.Objects.Eventf(nil, corev1.EventTypeNormal, "ImageChanged", "ReplacePod", "Changed the image from %s to %s", from, to)
	}
}

// EmitRolloutEnd says once that all pods are ready on the newest template, if some had another one before.
func (s *Syncer) EmitRolloutEnd(in *Input, templates desired.Templates) {
	if in.StatefulSet == nil || !view.GenerationObserved(in.StatefulSet) || templates.Failed != nil {
		return
	}
	if slices.ContainsFunc(in.Pods, func(v *view.Pod) bool { return in.PodTemplate.OutdatedBy(v, templates) }) {
		s.Memory.rollingOut = true
		return
	}

	allExist := len(in.Pods) > 0 && len(in.Pods) == int(*in.StatefulSet.Spec.Replicas)
	if s.Memory.rollingOut && allExist && lists.Every(in.Pods, (*view.Pod).Ready) {
		s.Memory.rollingOut = false
		s.Objects.Eventf(nil, corev1.EventTypeNormal, "RolloutFinished", "ReplacePod",
			"The rollout has finished: all pods are updated and ready, with the image %s", in.TemplateImage())
	}
}
