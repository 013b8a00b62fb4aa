package workload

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
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/internal/view"
)

// Plan is what the objects of a network are to be.
type Plan struct {
	Input       desired.Input // without the trusted block
	SpecInvalid bool          // the pod template must not change
	Waits       bool          // pods of the declared template could not start, see Waits
	HasGenesis  bool
}

// Change is a plan with what the earlier steps of a reconcile add to it.
type Change struct {
	Plan      Plan
	Templates desired.Templates    // the good and the failed pod template, as decided
	Trusted   desired.TrustedBlock // for nodes that join by snapshot; zero if none needs one
	// EnsureClaims runs right before the StatefulSet is written, since its pods must not create their own claims.
	EnsureClaims func(context.Context) (problem.List, error)
}

// Apply applies the objects of package desired, and removes those that the spec does not ask for any more. Its
// results are valid after an error too.
func (s *Syncer) Apply(ctx context.Context, in *Input, change Change) (view.TemplateResult, problem.List, error) {
	templates := view.TemplateResult{Templates: change.Templates}
	input := change.Plan.Input
	input.TrustedBlock = change.Trusted
	objects, err := desired.Objects(input)
	if err != nil {
		return templates, nil, problem.Blocked(v1alpha1.ReasonInvalidSpec, "%v", err)
	}

	var all problem.List
	for _, object := range objects {
		var found problem.List
		if want, isSet := object.(*appsv1.StatefulSet); isSet {
			templates, found, err = s.applyStatefulSet(ctx, in, change, want)
		} else {
			found, err = s.Objects.Apply(ctx, object)
		}
		all = append(all, found...)
		if err != nil {
			return templates, all, err
		}
	}

	for _, object := range in.unwantedObjects(objects) {
		if err := s.Objects.Remove(ctx, object); err != nil {
			return templates, all, err
		}
	}
	return templates, all, nil
}

// unwantedObjects are the optional objects of a network that are not among the wanted ones. They may not exist.
func (in *Input) unwantedObjects(wanted []desired.Object) []client.Object {
	n := in.Network
	optional := []client.Object{
		&networkingv1.NetworkPolicy{ObjectMeta: metav1.ObjectMeta{Name: n.Name}},
		&networkingv1.Ingress{ObjectMeta: metav1.ObjectMeta{Name: desired.APIServiceName(n.Name)}},
	}
	if n.Spec.Join != nil && in.Genesis != nil {
		optional = append(optional, &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: desired.IdentityName(n.Name)}})
	}
	return slices.DeleteFunc(optional, func(object client.Object) bool {
		return slices.ContainsFunc(wanted, func(one desired.Object) bool { return kube.ObjectName(one) == kube.ObjectName(object) })
	})
}
