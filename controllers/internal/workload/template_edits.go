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
	accept := fmt.Sprintf("kubectl annotate statefulset %s %s-", name, desired.DeclaredRevisionsAnnotation)
	fields := policy.FirstOf(edit.Fields, 3, ", ", " (%s)")
	if edit.Unchecked != "" {
		return problem.MayPass(problem.New(v1alpha1.ReasonObjectRefused,
			"the pod template of StatefulSet %s has changed%s, and the dry run that tells an edit from admission fails: %s; "+
				"no pod is replaced until it succeeds, or you accept the template with %s",
			name, fields, problem.Truncate(edit.Unchecked, maxCause), accept))
	}

	undo := fmt.Sprintf("kubectl rollout undo statefulset/%s --to-revision=%d", name, edit.Revision)
	if edit.Original == nil {
		undo = fmt.Sprintf("kubectl delete statefulset %s --cascade=orphan", name)
	}
	found.Add(v1alpha1.ReasonTemplateChanged,
		"the pod template of StatefulSet %s was changed by hand%s, so the pods do not follow the spec: "+
			"undo that with %s; or declare it in the PoSNetwork; or accept it with %s", name, fields, undo, accept)
	return found
}
