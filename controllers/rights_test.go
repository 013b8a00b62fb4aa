package controllers_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/controllers/internal/kube"
)

func TestTheRolesLetTheOperatorChangeOwnersOnOpenShift(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{faucet: {enabled: true}}`)
	r := w.Operator()
	w.GuardOwners(r)
	w.UntilReady(r)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.Retention = v1alpha1.DeleteData })
	w.Must(w.Reconcile(r))
	treasury := &corev1.Secret{}
	if w.Get(desired.TreasuryName(fakecluster.Name), treasury); !metav1.IsControlledBy(treasury, w.Network()) {
		t.Errorf("the treasury belongs to %v: %s", treasury.OwnerReferences, w.Condition(v1alpha1.ConditionDegraded).Message)
	}
	// As after `kubectl delete --cascade=orphan` or a restore from a backup.
	mine := []client.ObjectList{
		&appsv1.StatefulSetList{}, &corev1.ServiceList{}, &corev1.ServiceAccountList{}, &corev1.ConfigMapList{}, &corev1.SecretList{},
		&policyv1.PodDisruptionBudgetList{}, &networkingv1.NetworkPolicyList{},
	}
	each := func(do func(client.Object)) {
		for _, list := range mine {
			w.Must(w.API.List(t.Context(), list))
			w.Must(apimeta.EachListItem(list, func(o runtime.Object) error {
				do(o.(client.Object))
				return nil
			}))
		}
	}
	each(func(o client.Object) {
		o.SetOwnerReferences(nil)
		w.Must(w.API.Update(t.Context(), o))
	})
	w.Must(w.Reconcile(r))
	each(func(o client.Object) {
		if !metav1.IsControlledBy(o, w.Network()) {
			t.Errorf("%T %s is not adopted: %s", o, o.GetName(), w.Condition(v1alpha1.ConditionDegraded).Message)
		}
	})
}

func TestAFailedStepIsReportedAndLaterOnesRun(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Before = func(call string) error {
		if strings.HasPrefix(call, fmt.Sprintf("patch %T ", &corev1.ConfigMap{})) {
			return apierrors.NewInternalError(errors.New(`failed calling webhook "policy.example.org"`))
		}
		return nil
	}
	w.Edit(func(n *v1alpha1.PoSNetwork) {
		n.Spec.Storage.Retention, n.Spec.Metadata = v1alpha1.DeleteData, &v1alpha1.MetadataSpec{Labels: map[string]string{"team": "chain"}}
	})
	if w.Reconcile(r) == nil {
		t.Error("the alert for a failing operator would not fire")
	}
	if n := w.Network(); n.Status.ObservedGeneration != n.Generation {
		t.Errorf("status is of generation %d, want %d", n.Status.ObservedGeneration, n.Generation)
	}
	w.WantCondition(v1alpha1.ConditionProgressing, metav1.ConditionTrue, v1alpha1.ReasonObjectRefused, "failed calling webhook")
	if c := w.Condition(v1alpha1.ConditionStalled); c.Status != metav1.ConditionFalse {
		t.Errorf("Stalled is %s: %s", c.Status, c.Message)
	}
	if got := w.Pods()[0].Labels["team"]; got != "chain" {
		t.Errorf("the step after the failed one has given pods the label %q", got)
	}
}

func TestOnlyTheAPIServerTellsOfAMissingRight(t *testing.T) {
	t.Parallel()
	secrets, leases := corev1.Resource("secrets"), schema.GroupResource{Group: "coordination.k8s.io", Resource: "leases"}
	for _, x := range []struct {
		refusal error
		missing bool
	}{
		{apierrors.NewForbidden(secrets, "demo-treasury", errors.New(`User "system:serviceaccount:a:b" cannot patch resource "secrets" in API group "" in the namespace "a"`)), true},
		{apierrors.NewForbidden(leases, "", errors.New(`User "b" cannot list resource "leases" in API group "coordination.k8s.io" at the cluster scope: no such role`)), true},
		{apierrors.NewForbidden(secrets, "demo-treasury", errors.New("cannot set an ownerRef on a resource you can't delete: , <nil>")), true},
		{apierrors.NewForbidden(secrets, "demo-treasury", errors.New("cannot set blockOwnerDeletion if an ownerReference refers to a resource you can't set finalizers on: , <nil>")), true},
		{apierrors.NewForbidden(secrets, "demo-treasury", errors.New("exceeded quota: objects, requested: secrets=1; it cannot grow")), false},
		{apierrors.NewForbidden(secrets, "demo-treasury", errors.New("ValidatingAdmissionPolicy 'names' with binding 'names' denied request: a name cannot begin so")), false},
		{&apierrors.StatusError{ErrStatus: metav1.Status{Code: 403, Reason: metav1.StatusReasonForbidden,
			Message: `admission webhook "policy" denied the request: secrets "rules" is forbidden: User "policy" cannot get resource "secrets"`}}, false},
		{errors.New(`secrets is forbidden: User "b" cannot get resource "secrets"`), false},
		{nil, false},
	} {
		err := x.refusal
		if err != nil {
			err = fmt.Errorf("patch demo-treasury: %w", err)
		}
		if kube.LacksRight(err) != x.missing {
			t.Errorf("%v: a missing right of the operator: %t, want %t", err, !x.missing, x.missing)
		}
	}
}
