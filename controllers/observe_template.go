package controllers

import (
	"context"
	"maps"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/posnet/posnet/controllers/desired"
)

// observeTemplateEdit compares the pod template with the one that the operator wrote. A template without a record is
// one that this or an older operator has just written.
func (r *Reconciler) observeTemplateEdit(ctx context.Context, o *observation) error {
	if o.set == nil {
		return nil
	}
	live, good := o.liveTemplate(), o.templates.Good
	o.declared = desired.DeclaredRevisionsOf(o.set)
	maps.DeleteFunc(o.declared, func(inputs, _ string) bool {
		mayBeRestored := good != nil && inputs == good.Inputs
		return inputs != live.Inputs && !mayBeRestored
	})

	declared := o.declared[live.Inputs]
	if declared != "" && !isLiveTemplate(o.set, &desired.Template{Revision: declared}) {
		edit, err := r.compareWithRevision(ctx, o, declared)
		if err != nil {
			return err
		}
		o.templateEdit = edit
	}

	// The record follows restarts, which would push an older revision out of the history.
	if o.templateEdit == nil && live.Revision != "" && generationObserved(o.set) {
		o.declared[live.Inputs] = live.Revision
	}
	return nil
}

// compareWithRevision returns how the live template differs from a revision; nil if it does not.
func (r *Reconciler) compareWithRevision(ctx context.Context, o *observation, name string) (*templateEdit, error) {
	revision := &appsv1.ControllerRevision{}
	found, err := read(ctx, r.Reader, o.net, name, revision)
	switch {
	case err != nil:
		return nil, err
	case !found && generationObserved(o.set):
		return &templateEdit{}, nil
	case !found:
		return nil, nil // the controller of a restored StatefulSet has yet to create it
	}

	original, err := desired.RevisionTemplate(revision)
	if err != nil {
		return nil, err
	}
	fields, err := desired.EditedFields(o.net, original, &o.set.Spec.Template)
	if err != nil || len(fields) == 0 {
		return nil, err
	}
	return &templateEdit{fields: fields, original: original, revision: revision.Revision}, nil
}
