package controllers

import (
	"context"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
)

// workloadPlan is what the objects of a network are to be.
type workloadPlan struct {
	input       desired.Input // without the trusted block
	claims      claimPlan
	specInvalid bool // the pod template must not change
	waits       bool // pods of the declared template could not start, see templateWaits
	hasGenesis  bool
}

// workloadResult is what applying the objects has led to. It is valid after an error too.
type workloadResult struct {
	set       *appsv1.StatefulSet // the observed StatefulSet, with rolling updates disabled
	templates templateResult
	problems  problems
}

// applyWorkload applies the objects of package desired, and removes those that the spec does not ask for any more.
func (r *Reconciler) applyWorkload(
	ctx context.Context, o *observation, plan workloadPlan, templates desired.Templates, trusted desired.TrustedBlock,
) (workloadResult, error) {
	set, err := r.disableRollingUpdate(ctx, o.set)
	result := workloadResult{set: set, templates: templateResult{Templates: templates}}
	if err != nil {
		return result, err
	}
	o = o.afterStatefulSet(set)

	input := plan.input
	input.TrustedBlock = trusted
	objects, err := desired.Objects(input)
	if err != nil {
		return result, blocked(v1alpha1.ReasonInvalidSpec, "%v", err)
	}

	for _, object := range objects {
		var found problems
		if want, isSet := object.(*appsv1.StatefulSet); isSet {
			result.templates, found, err = r.applyStatefulSet(ctx, o, plan, templates, want)
		} else {
			found, err = r.apply(ctx, o.net, object)
		}
		result.problems = append(result.problems, found...)
		if err != nil {
			return result, err
		}
	}

	for _, object := range o.unwantedObjects(objects) {
		if err := r.remove(ctx, o.net, object); err != nil {
			return result, err
		}
	}
	return result, nil
}

// unwantedObjects are the optional objects of a network that are not among the wanted ones. They may not exist.
func (o *observation) unwantedObjects(wanted []desired.Object) []client.Object {
	n := o.net
	optional := []client.Object{
		&networkingv1.NetworkPolicy{ObjectMeta: metav1.ObjectMeta{Name: n.Name}},
		&networkingv1.Ingress{ObjectMeta: metav1.ObjectMeta{Name: desired.APIServiceName(n.Name)}},
	}
	if n.Spec.Join != nil && o.genesis != nil {
		optional = append(optional, &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: desired.IdentityName(n.Name)}})
	}
	return slices.DeleteFunc(optional, func(object client.Object) bool {
		return slices.ContainsFunc(wanted, func(one desired.Object) bool { return objectName(one) == objectName(object) })
	})
}
