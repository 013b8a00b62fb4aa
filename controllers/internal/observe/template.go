package observe

import (
	"context"
	"maps"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/view"
)

// observeTemplateEdit compares the pod template with the one that the operator wrote. A template without a record is
// one that this or an older operator has just written.
func (r *Reader) observeTemplateEdit(ctx context.Context, o *view.Observation) error {
	if o.StatefulSet == nil {
		return nil
	}
	live, good := o.Cluster().LiveTemplate(), o.Templates.Good
	o.DeclaredRevisions = desired.DeclaredRevisionsOf(o.StatefulSet)
	maps.DeleteFunc(o.DeclaredRevisions, func(inputs, _ string) bool {
		mayBeRestored := good != nil && inputs == good.Inputs
		return inputs != live.Inputs && !mayBeRestored
	})

	declared := o.DeclaredRevisions[live.Inputs]
	if declared != "" && !view.IsLiveTemplate(o.StatefulSet, &desired.Template{Revision: declared}) {
		edit, err := r.compareWithRevision(ctx, o.Cluster(), declared)
		if err != nil {
			return err
		}
		o.TemplateEdit = edit
	}

	// The record follows restarts, which would push an older revision out of the history.
	if o.TemplateEdit == nil && live.Revision != "" && view.GenerationObserved(o.StatefulSet) {
		o.DeclaredRevisions[live.Inputs] = live.Revision
	}
	return nil
}

// compareWithRevision returns how the live template differs from a revision; nil if it does not.
func (r *Reader) compareWithRevision(ctx context.Context, cl *view.Cluster, name string) (*view.TemplateEdit, error) {
	revision := &appsv1.ControllerRevision{}
	found, err := r.Objects.Get(ctx, name, revision)
	switch {
	case err != nil:
		return nil, err
	case !found && view.GenerationObserved(cl.StatefulSet):
		return &view.TemplateEdit{}, nil
	case !found:
		return nil, nil // the controller of a restored StatefulSet has yet to create it
	}

	original, err := desired.RevisionTemplate(revision)
	if err != nil {
		return nil, err
	}
	fields, err := desired.EditedFields(cl.Network, original, &cl.StatefulSet.Spec.Template)
	if err != nil || len(fields) == 0 {
		return nil, err
	}
	return &view.TemplateEdit{Fields: fields, Original: original, Revision: revision.Revision}, nil
}
