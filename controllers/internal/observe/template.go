package observe

import (
	"context"
	"maps"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/lists"
	"github.com/posnet/posnet/controllers/internal/templatediff"
	"github.com/posnet/posnet/controllers/internal/view"
)

// observeTemplateEdit compares the pod template with the one that the operator wrote. A template without a record is
// one that this or an older operator has just written.
func (r *Reader) observeTemplateEdit(ctx context.Context, o *view.Observation) error {
	if o.StatefulSet == nil {
		return nil
	}
	live, good := o.Cluster().LiveTemplate(), o.Templates.Good
	isObsolete := func(inputs, _ string) bool {
		mayBeRestored := good != nil && inputs == good.Inputs
		return inputs != live.Inputs && !mayBeRestored
	}
	o.DeclaredRevisions, o.DeclaredImages = desired.DeclaredRevisionsOf(o.StatefulSet), desired.DeclaredImagesOf(o.StatefulSet)
	maps.DeleteFunc(o.DeclaredRevisions, isObsolete)
	maps.DeleteFunc(o.DeclaredImages, isObsolete)

	if o.Recreation.UnderWay {
		return nil // no dry run can be made on a stand-in
	}

	declared := o.DeclaredRevisions[live.Inputs]
	if !view.IsLiveTemplate(o.StatefulSet, &desired.Template{Revision: declared}) || declared == "" {
		change, err := r.examineTemplate(ctx, o.Cluster(), declared)
		if err != nil {
			return err
		}
		o.TemplateEdit, o.Rewrite = change.edit, change.rewrite
		if change.editsImage {
			delete(o.DeclaredImages, live.Inputs) // the pods beside the nodes follow the edit
		}
		if change.adjusted != nil {
			keepDeclaredImage(o.Cluster(), o.DeclaredImages, change.adjusted)
			o.Templates.Good = goodAfterAdjustment(o.Cluster(), good, declared, change.adjusted)
		}
	}

	// The record follows restarts, which would push an older revision out of the history.
	if o.TemplateEdit == nil && live.Revision != "" && view.GenerationObserved(o.StatefulSet) {
		o.DeclaredRevisions[live.Inputs] = live.Revision
	}
	return nil
}

// templateChange is how the live template differs from the declared revision. The zero value is no difference.
type templateChange struct {
	edit       *view.TemplateEdit
	editsImage bool
	// adjusted is the template of the revision if only admission has changed it.
	adjusted *corev1.PodTemplateSpec
	rewrite  view.Rewrite
}

// examineTemplate looks at a live template whose revision is not the declared one, which may be empty. Recording it takes a
// write, so it first finds out whether that write would change the template again.
func (r *Reader) examineTemplate(ctx context.Context, cl *view.Cluster, declared string) (change templateChange, err error) {
	var next []string
	live := &cl.StatefulSet.Spec.Template
	if admitted, failure := r.dryRunTemplate(ctx, cl, live); failure == "" { // otherwise the write fails too
		if next, err = templatediff.EditedFields(cl.Network, live, admitted); err != nil {
			return change, err
		}
	}

	if declared != "" {
		change, err = r.compareWithRevision(ctx, cl, declared, next)
	}
	change.rewrite.Next = next
	return change, err
}

// compareWithRevision finds whether the live template differs from a revision, and who has changed it. rewritten are
// the fields that admission would change in the live template.
func (r *Reader) compareWithRevision(
	ctx context.Context, cl *view.Cluster, name string, rewritten []string,
) (templateChange, error) {
	revision := &appsv1.ControllerRevision{}
	found, err := r.Objects.Get(ctx, name, revision)
	switch {
	case err != nil:
		return templateChange{}, err
	case !found && view.GenerationObserved(cl.StatefulSet):
		return templateChange{edit: &view.TemplateEdit{}}, nil
	case !found:
		return templateChange{}, nil // the controller of a restored StatefulSet has yet to create it
	}

	live := &cl.StatefulSet.Spec.Template
	original, err := desired.RevisionTemplate(revision)
	if err != nil {
		return templateChange{}, err
	}
	fields, err := templatediff.EditedFields(cl.Network, original, live)
	if err != nil || len(fields) == 0 {
		return templateChange{}, err
	}

	// A policy that is newer than the template adjusts it with the next write of the StatefulSet, by any client. So only
	// what an undo would change is an edit.
	edit := &view.TemplateEdit{Fields: fields, Original: original, Revision: revision.Revision}
	admitted, failure := r.dryRunTemplate(ctx, cl, original)
	if failure != "" { // it holds only the rollout, not the reconcile
		edit.Unchecked = failure
		return templateChange{edit: edit}, nil
	}
	edit.Fields, err = templatediff.EditedFields(cl.Network, admitted, live)
	if err != nil {
		return templateChange{}, err
	}

	// A policy that appends, or writes the time, gives no two runs the same result.
	rewrite := view.Rewrite{Repeated: lists.Filter(rewritten, func(path string) bool { return templatediff.Overlaps(path, fields) })}
	edit.Fields = slices.DeleteFunc(edit.Fields, func(path string) bool { return templatediff.Overlaps(path, rewrite.Repeated) })

	// Under such a policy the live revision stays unrecorded. It must not become an edit when the policy is removed.
	if len(edit.Fields) == 0 && view.GenerationObserved(cl.StatefulSet) {
		r.Memory.adjustedRevision = cl.LiveTemplate().Revision
	}
	if len(edit.Fields) == 0 || view.IsLiveTemplate(cl.StatefulSet, &desired.Template{Revision: r.Memory.adjustedRevision}) {
		return templateChange{adjusted: original, rewrite: rewrite}, nil
	}
	return templateChange{edit: edit, editsImage: desired.ImageOf(&admitted.Spec) != cl.TemplateImage(), rewrite: rewrite}, nil
}

// dryRunTemplate returns what admission would make of a pod template in the StatefulSet, or else why that is unknown.
func (r *Reader) dryRunTemplate(
	ctx context.Context, cl *view.Cluster, template *corev1.PodTemplateSpec,
) (admitted *corev1.PodTemplateSpec, failure string) {
	next := cl.StatefulSet.DeepCopy()
	next.Spec.Template = *template.DeepCopy()
	desired.InheritMetadata(cl.Network, &next.Spec.Template.ObjectMeta) // a policy may demand it by now

	err := r.Objects.DryRunner(next).Patch(ctx, next, client.MergeFrom(cl.StatefulSet), client.FieldOwner(kube.FieldOwner))
	if err != nil {
		return nil, err.Error()
	}
	return &next.Spec.Template, ""
}

// keepDeclaredImage adds the image that the live template had before admission adjusted it, unless one is recorded. If the
// status has the new image, an earlier operator has given it to the pods beside the nodes, which then keep it.
func keepDeclaredImage(cl *view.Cluster, images desired.ByInputs, original *corev1.PodTemplateSpec) {
	image, inputs := desired.ImageOf(&original.Spec), cl.LiveTemplate().Inputs
	isNewImage := cl.TemplateImage() != image && cl.TemplateImage() != cl.Network.Status.Image
	if isNewImage && images[inputs] == "" {
		images[inputs] = image
	}
}

// goodAfterAdjustment makes the live template the successor of a good revision that only admission has changed, so that no
// pod restarts for it. original is the template of that revision, and good may be nil.
func goodAfterAdjustment(
	cl *view.Cluster, good *desired.Template, revision string, original *corev1.PodTemplateSpec,
) *desired.Template {
	live := cl.LiveTemplate().Revision
	restarts := templatediff.AsksForRestart(original, &cl.StatefulSet.Spec.Template)
	if restarts || !view.GenerationObserved(cl.StatefulSet) || !good.Is(revision) || good.Revision == live {
		return good
	}
	return cl.Renewed(good, live)
}
