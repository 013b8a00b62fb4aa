package controllers

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/apiutil"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/kube"
)

// clusterRole is the generated one of the operator.
func clusterRole(t *testing.T) rbacv1.ClusterRole {
	t.Helper()
	text, err := os.ReadFile("../config/rbac/role.yaml")
	if err != nil {
		t.Fatal(err)
	}
	var role rbacv1.ClusterRole
	if err := yaml.Unmarshal(bytes.Split(text, []byte("\n---\n"))[0], &role); err != nil || role.Kind != "ClusterRole" {
		t.Fatalf("the first role is %q: %v", role.Kind, err)
	}
	return role
}

// mayDelete reports whether the generated ClusterRole lets the operator delete objects of a kind.
func mayDelete(t *testing.T, kind schema.GroupVersionKind) bool {
	t.Helper()
	resource, _ := apimeta.UnsafeGuessKindToResource(kind)
	return slices.ContainsFunc(clusterRole(t).Rules, func(rule rbacv1.PolicyRule) bool {
		return slices.Contains(rule.APIGroups, resource.Group) && slices.Contains(rule.Resources, resource.Resource) && slices.Contains(rule.Verbs, "delete")
	})
}

// owned is what an object and what is applied have in common.
type owned interface {
	GetName() string
	GetOwnerReferences() []metav1.OwnerReference
}

// guardOwners has the operator's writes refused as by the admission plugin OwnerReferencesPermissionEnforcement, which OpenShift runs.
func (w *fakeCluster) guardOwners(r *Reconciler) {
	admit := func(kind schema.GroupVersionKind, next owned) error {
		live, err := testScheme.New(kind)
		w.must(err)
		if !w.get(next.GetName(), live.(client.Object)) || len(live.(client.Object).GetOwnerReferences()) == len(next.GetOwnerReferences()) || mayDelete(w.t, kind) {
			return nil
		}
		return apierrors.NewForbidden(schema.GroupResource{Resource: strings.ToLower(kind.Kind)}, next.GetName(),
			errors.New("cannot set an ownerRef on a resource you can't delete: , <nil>"))
	}
	r.Client = interceptor.NewClient(r.Client.(client.WithWatch), interceptor.Funcs{
		Patch: func(ctx context.Context, c client.WithWatch, o client.Object, p client.Patch, opts ...client.PatchOption) error {
			kind, err := apiutil.GVKForObject(o, testScheme)
			w.must(err)
			if err := admit(kind, o); err != nil {
				return err
			}
			return c.Patch(ctx, o, p, opts...)
		},
		Apply: func(ctx context.Context, c client.WithWatch, o runtime.ApplyConfiguration, opts ...client.ApplyOption) error {
			if err := admit(o.(interface {
				GroupVersionKind() schema.GroupVersionKind
			}).GroupVersionKind(), o.(owned)); err != nil {
				return err
			}
			return c.Apply(ctx, o, opts...)
		},
	})
}

func TestTheRolesLetTheOperatorChangeOwnersOnOpenShift(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{faucet: {enabled: true}}`)
	r := w.operator()
	w.guardOwners(r)
	w.untilReady(r)
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.Retention = v1alpha1.DeleteData })
	w.must(w.reconcile(r))
	treasury := &corev1.Secret{}
	if w.get(desired.TreasuryName(testName), treasury); !metav1.IsControlledBy(treasury, w.network()) {
		t.Errorf("the treasury belongs to %v: %s", treasury.OwnerReferences, w.condition(v1alpha1.ConditionDegraded).Message)
	}
	// As after `kubectl delete --cascade=orphan` or a restore from a backup.
	mine := []client.ObjectList{
		&appsv1.StatefulSetList{}, &corev1.ServiceList{}, &corev1.ServiceAccountList{}, &corev1.ConfigMapList{}, &corev1.SecretList{},
		&policyv1.PodDisruptionBudgetList{}, &networkingv1.NetworkPolicyList{},
	}
	each := func(do func(client.Object)) {
		for _, list := range mine {
			w.must(w.api.List(t.Context(), list))
			w.must(apimeta.EachListItem(list, func(o runtime.Object) error {
				do(o.(client.Object))
				return nil
			}))
		}
	}
	each(func(o client.Object) {
		o.SetOwnerReferences(nil)
		w.must(w.api.Update(t.Context(), o))
	})
	w.must(w.reconcile(r))
	each(func(o client.Object) {
		if !metav1.IsControlledBy(o, w.network()) {
			t.Errorf("%T %s is not adopted: %s", o, o.GetName(), w.condition(v1alpha1.ConditionDegraded).Message)
		}
	})
}

func TestAFailedStepIsReportedAndLaterOnesRun(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	w.before = func(call string) error {
		if strings.HasPrefix(call, fmt.Sprintf("patch %T ", &corev1.ConfigMap{})) {
			return apierrors.NewInternalError(errors.New(`failed calling webhook "policy.example.org"`))
		}
		return nil
	}
	w.edit(func(n *v1alpha1.PoSNetwork) {
		n.Spec.Storage.Retention, n.Spec.Metadata = v1alpha1.DeleteData, &v1alpha1.MetadataSpec{Labels: map[string]string{"team": "chain"}}
	})
	if w.reconcile(r) == nil {
		t.Error("the alert for a failing operator would not fire")
	}
	if n := w.network(); n.Status.ObservedGeneration != n.Generation {
		t.Errorf("status is of generation %d, want %d", n.Status.ObservedGeneration, n.Generation)
	}
	w.wantCondition(v1alpha1.ConditionProgressing, metav1.ConditionTrue, v1alpha1.ReasonObjectRefused, "failed calling webhook")
	if c := w.condition(v1alpha1.ConditionStalled); c.Status != metav1.ConditionFalse {
		t.Errorf("Stalled is %s: %s", c.Status, c.Message)
	}
	if got := w.pods()[0].Labels["team"]; got != "chain" {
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
