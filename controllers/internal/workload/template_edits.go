package workload

import (
	"context"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/controllers/policy"
)

// discardTemplateEdit restores the original template before a new one is applied. Server-side apply would keep the
// fields that the edit has added, and they would then count as declared. It returns the StatefulSet as it is then.
func (s *Syncer) discardTemplateEdit(ctx context.Context, in *Input) (*appsv1.StatefulSet, error) {
	if in.TemplateEdit == nil || in.TemplateEdit.Original == nil {
		return in.StatefulSet, nil
	}
	restored := in.StatefulSet.DeepCopy()
	restored.Spec.Template = *in.TemplateEdit.Original
	return restored, s.Objects.Patch(ctx, in.StatefulSet, restored)
}

// DiagnoseTemplateEdit reports a pod template that was changed by hand.
func (in *Input) DiagnoseTemplateEdit(templates view.TemplateResult) (found problem.List) {
	edit, name := in.TemplateEdit, in.Network.Name
	if edit == nil || templates.Changing {
		return nil
	}
	if edit.Unchecked != "" {
		found.Add(v1alpha1.ReasonObjectRefused, "a dry run of StatefulSet %s fails: %s", name, problem.Truncate(edit.Unchecked, maxCause))
		found[0].Transient = true
		return found
	}

	undo := fmt.Sprintf("kubectl rollout undo statefulset/%s --to-revision=%d", name, edit.Revision)
	if edit.Original == nil {
		undo = fmt.Sprintf("kubectl delete statefulset %s --cascade=orphan", name)
	}
	found.Add(v1alpha1.ReasonTemplateChanged,
		"the pod template of StatefulSet %s was changed by hand%s, so the pods do not follow the spec: "+
			"undo that with %s; or declare it in the PoSNetwork; or accept it with kubectl annotate statefulset %s %s-",
		name, policy.FirstOf(edit.Fields, 3, ", ", " (%s)"), undo, name, desired.DeclaredRevisionsAnnotation)
	return found
}
