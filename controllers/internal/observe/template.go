package observe

import (
	"context"
	"maps"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/kube"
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

	declared := o.DeclaredRevisions[live.Inputs]
	if declared != "" && !view.IsLiveTemplate(o.StatefulSet, &desired.Template{Revision: declared}) {
		if err := r.compareWithRevision(ctx, o, declared); err != nil {
			return err
		}
	}

	// The record follows restarts, which would push an older revision out of the history.
	if o.TemplateEdit == nil && live.Revision != "" && view.GenerationObserved(o.StatefulSet) {
		o.DeclaredRevisions[live.Inputs] = live.Revision
	}
	return nil
}

// compareWithRevision finds whether the live template differs from the declared revision, and who has changed it.
func (r *Reader) compareWithRevision(ctx context.Context, o *view.Observation, name string) error {
	revision := &appsv1.ControllerRevision{}
	found, err := r.Objects.Get(ctx, name, revision)
	switch {
	case err != nil:
		return err
	case !found && view.GenerationObserved(o.StatefulSet):
		o.TemplateEdit = &view.TemplateEdit{}
		return nil
	case !found:
		return nil // the controller of a restored StatefulSet has yet to create it
	}

	live := &o.StatefulSet.Spec.Template
	original, err := desired.RevisionTemplate(revision)
	if err != nil {
		return err
	}
	fields, err := desired.EditedFields(o.Network, original, live)
	if err != nil || len(fields) == 0 {
		return err
	}

	// A policy that is newer than the template adjusts it with the next write of the StatefulSet, by any client. So only
	// what an undo would change is an edit.
	edit := &view.TemplateEdit{Original: original, Revision: revision.Revision}
	admitted, err := r.dryRunTemplate(ctx, o, original)
	if err != nil {
		edit.Fields, edit.Unchecked = fields, err.Error()
		o.TemplateEdit = edit
		return nil //nolint:nilerr // it holds only the rollout, not the reconcile
	}
	edit.Fields, err = desired.EditedFields(o.Network, admitted, live)
	switch {
	case err != nil:
		return err
	case len(edit.Fields) == 0:
		acceptAdjustment(o, name, original)
		return nil
	}

	o.TemplateEdit = edit
	if desired.ImageOf(&admitted.Spec) != desired.ImageOf(&live.Spec) {
		delete(o.DeclaredImages, o.Cluster().LiveTemplate().Inputs) // the pods beside the nodes follow the edit
	}
	return nil
}

// dryRunTemplate returns what admission would make of a pod template in the StatefulSet.
func (r *Reader) dryRunTemplate(
	ctx context.Context, o *view.Observation, template *corev1.PodTemplateSpec,
) (*corev1.PodTemplateSpec, error) {
	next := o.StatefulSet.DeepCopy()
	next.Spec.Template = *template.DeepCopy()
	desired.InheritMetadata(o.Network, &next.Spec.Template.ObjectMeta) // a policy may demand it by now

	err := r.Objects.Cache.Patch(ctx, next, client.MergeFrom(o.StatefulSet), client.DryRunAll, client.FieldOwner(kube.FieldOwner))
	if err != nil {
		return nil, err
	}
	return &next.Spec.Template, nil
}

// acceptAdjustment makes the live template the successor of a revision that only admission has changed, so that no pod
// restarts for it. original is the template of that revision.
func acceptAdjustment(o *view.Observation, revision string, original *corev1.PodTemplateSpec) {
	cl := o.Cluster()
	live, good := cl.LiveTemplate(), o.Templates.Good

	// If the status has the new image, an earlier operator has given it to the pods beside the nodes, which then keep it.
	image := desired.ImageOf(&original.Spec)
	isNewImage := cl.TemplateImage() != image && cl.TemplateImage() != o.Network.Status.Image
	if isNewImage && o.DeclaredImages[live.Inputs] == "" {
		o.DeclaredImages[live.Inputs] = image
	}

	restarts := desired.AsksForRestart(original, &o.StatefulSet.Spec.Template)
	if !restarts && view.GenerationObserved(o.StatefulSet) && good.Is(revision) && good.Revision != live.Revision {
		o.Templates.Good = cl.Renewed(good, live.Revision)
	}
}
