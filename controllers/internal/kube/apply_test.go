package kube_test

import (
	"context"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
)

func TestADriftIsPutRightAndAdditionsStay(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	service := &corev1.Service{}
	w.Get(desired.APIServiceName(fakecluster.Name), service)
	service.Spec.Ports[0].Port = 80
	service.Annotations["mine"] = "yes"
	w.Must(w.API.Update(t.Context(), service))
	w.Must(w.Reconcile(r))
	w.Get(desired.APIServiceName(fakecluster.Name), service)
	found := false
	for _, p := range service.Spec.Ports {
		found = found || p.Port == desired.APIPort
	}
	if !found || service.Annotations["mine"] != "yes" {
		t.Errorf("ports %+v, annotations %v", service.Spec.Ports, service.Annotations)
	}
}

func TestAPortChangedByHandIsPutRight(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	s := &corev1.Service{}
	w.Get(desired.APIServiceName(fakecluster.Name), s)
	s.Spec.Ports[0].Port = 80
	w.Must(w.API.Update(t.Context(), s))
	w.Must(w.Reconcile(r))
	w.Get(desired.APIServiceName(fakecluster.Name), s)
	if len(s.Spec.Ports) != 1 || s.Spec.Ports[0].Port != desired.APIPort {
		t.Errorf("ports are %+v", s.Spec.Ports)
	}
}

// An operator that lost its lease while it slept still believes what it saw before.
func TestAnOperatorThatSleptOverwritesNothing(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	awake := w.Operator()
	w.UntilReady(awake)
	w.Rounds(awake, 1)
	before, network := w.Set(), w.Network()
	w.Edit(func(n *v1alpha1.PoSNetwork) { five := int32(5); n.Spec.Validators.Replicas = &five })
	w.Rounds(awake, 3)
	asleep := w.Operator()
	asleep.Client = interceptor.NewClient(w.API, interceptor.Funcs{
		Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, o client.Object, opts ...client.GetOption) error {
			switch old := o.(type) {
			case *appsv1.StatefulSet:
				before.DeepCopyInto(old)
				return nil
			case *v1alpha1.PoSNetwork:
				network.DeepCopyInto(old)
				return nil
			}
			return c.Get(ctx, key, o, opts...)
		},
	})
	for range 3 {
		_ = w.Reconcile(asleep)
	}
	if got := *w.Set().Spec.Replicas; got != 5 {
		t.Errorf("the StatefulSet has %d replicas again", got)
	}
	if got := len(w.Network().Status.Validators); got != 5 {
		t.Errorf("status lists %d validators again", got)
	}
}
