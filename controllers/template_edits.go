package controllers

import (
	"context"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/policy"
)

// templateEdit is a change of the pod template that did not come from the spec. The operator reports it and does not
// revert it, since the controller that made it would make it again.
type templateEdit struct {
	fields   []string
	original *corev1.PodTemplateSpec // nil if the history of the StatefulSet no longer has it
	revision int64                   // the number of original in that history
}

// discardTemplateEdit restores the original template before a new one is applied. Server-side apply would keep the
// fields that the edit has added, and they would then count as declared. It returns the StatefulSet as it is then.
func (r *Reconciler) discardTemplateEdit(ctx context.Context, o *observation) (*appsv1.StatefulSet, error) {
	if o.templateEdit == nil || o.templateEdit.original == nil {
		return o.set, nil
	}
	restored := o.set.DeepCopy()
	restored.Spec.Template = *o.templateEdit.original
	return restored, r.patchIfChanged(ctx, o.set, restored)
}

// diagnoseTemplateEdit reports a pod template that was changed by hand.
func diagnoseTemplateEdit(o *observation, templates templateResult) (found problems) {
	edit, name := o.templateEdit, o.net.Name
	if edit == nil || templates.changing {
		return nil
	}

	undo := fmt.Sprintf("kubectl rollout undo statefulset/%s --to-revision=%d", name, edit.revision)
	if edit.original == nil {
		undo = fmt.Sprintf("kubectl delete statefulset %s --cascade=orphan", name)
	}
	found.add(v1alpha1.ReasonTemplateChanged,
		"the pod template of StatefulSet %s was changed by hand%s, so the pods do not follow the spec: "+
			"undo that with %s, or declare it in the PoSNetwork, or accept it with kubectl annotate statefulset %s %s-",
		name, policy.FirstOf(edit.fields, 3, ", ", " (%s)"), undo, name, desired.DeclaredRevisionsAnnotation)
	return found
}
