package workload

import (
	"context"
	"errors"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/problem"
)

// The objects around the StatefulSet do not need each other. Each is applied whatever has happened to the others, and the
// errors are joined.

// PodObjects is the state of the objects that pods need.
type PodObjects struct {
	// Missing means that one of them is not known to exist, so a new pod may not start.
	Missing bool
	// SettingsStale means that a live setting could not be written, on which a new pod template may depend.
	SettingsStale bool
}

// ApplyPodObjects applies the objects that pods need. Its results are valid after an error too.
func (s *Syncer) ApplyPodObjects(ctx context.Context, in *Input, input desired.Input) (PodObjects, problem.List, error) {
	var state PodObjects
	var all problem.List
	var errs []error
	for _, object := range desired.Objects(input) {
		if !in.podsNeed(object) {
			continue
		}
		stored, found, err := s.Objects.ApplyOver(ctx, object, nil)
		all, errs = append(all, found...), append(errs, kube.WithRemedy(err, in.remedyFor(object)))

		// Pods that already run lose nothing by a restart without their policy.
		_, isPolicy := object.(*networkingv1.NetworkPolicy)
		if err != nil && stored == nil && !isPolicy {
			state.Missing = true
		}
		if settings, isConfig := stored.(*corev1.ConfigMap); isConfig && err != nil && lacksSetting(settings, object) {
			state.SettingsStale = true
		}
	}
	return state, all, errors.Join(errs...)
}

// lacksSetting reports whether a stored ConfigMap lacks a wanted value. How far the backup reaches only delays pruning.
func lacksSetting(stored *corev1.ConfigMap, wanted desired.Object) bool {
	settings := wanted.(*corev1.ConfigMap).Data
	return slices.ContainsFunc(slices.Sorted(maps.Keys(settings)), func(key string) bool {
		return key != desired.ArchivedKey && stored.Data[key] != settings[key]
	})
}

// ApplyOtherObjects applies the objects that no pod needs, and removes those that the spec does not ask for any more.
func (s *Syncer) ApplyOtherObjects(ctx context.Context, in *Input, input desired.Input) (problem.List, error) {
	var all problem.List
	var errs []error
	objects := desired.Objects(input)
	for _, object := range objects {
		if in.podsNeed(object) {
			continue
		}
		found, err := s.Objects.Apply(ctx, object)
		all, errs = append(all, found...), append(errs, kube.WithRemedy(err, in.remedyFor(object)))
	}

	for _, object := range in.unwantedObjects(objects) {
		errs = append(errs, s.Objects.Remove(ctx, object))
	}
	return all, errors.Join(errs...)
}

// podsNeed reports whether the first pod must wait for one of [desired.Objects].
func (in *Input) podsNeed(o desired.Object) bool {
	switch o.(type) {
	case *corev1.Service:
		return o.GetName() != desired.APIServiceName(in.Network.Name)
	case *networkingv1.NetworkPolicy:
		return desired.RestrictsTraffic(in.Network)
	case *networkingv1.Ingress:
		return false
	}
	return true
}

// remedyFor is what the owner can change if one of [desired.Objects] is refused; empty if the spec does not shape it.
func (in *Input) remedyFor(o desired.Object) string {
	switch o.(type) {
	case *corev1.ServiceAccount:
		return "name one of your own in spec.podTemplate.serviceAccountName"
	case *corev1.Service:
		if o.GetName() == desired.APIServiceName(in.Network.Name) {
			return "correct spec.service"
		}
	case *networkingv1.NetworkPolicy:
		return "correct spec.networkPolicy, where enabled: false gives up all its limits"
	case *networkingv1.Ingress:
		return "correct or remove spec.api.ingress"
	}
	return ""
}

// unwantedObjects are the optional objects of a network that are not among the wanted ones. They may not exist.
func (in *Input) unwantedObjects(wanted []desired.Object) []client.Object {
	n := in.Network
	optional := []client.Object{
		&networkingv1.NetworkPolicy{Name: n.Name},
		&networkingv1.Ingress{Name: desired.APIServiceName(n.Name)},
	}
	if n.Spec.Join != nil && in.Genesis != nil {
		optional = append(optional, &corev1.ConfigMap{Name: desired.IdentityName(n.Name)})
	}
	return slices.DeleteFunc(optional, func(object client.Object) bool {
		return slices.ContainsFunc(wanted, func(one desired.Object) bool { return kube.ObjectName(one) == kube.ObjectName(object) })
	})
}
