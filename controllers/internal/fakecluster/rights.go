package fakecluster

import (
	"bytes"
	"context"
	"errors"
	"os"
	"slices"
	"strings"
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/apiutil"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/controllers"
)

// ClusterRole is the generated one of the operator.
func ClusterRole(t *testing.T) rbacv1.ClusterRole {
	t.Helper()
	text, err := os.ReadFile("../../../config/rbac/role.yaml")
	if os.IsNotExist(err) { // the test is one of package controllers
		text, err = os.ReadFile("../config/rbac/role.yaml")
	}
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
	return slices.ContainsFunc(ClusterRole(t).Rules, func(rule rbacv1.PolicyRule) bool {
		return slices.Contains(rule.APIGroups, resource.Group) && slices.Contains(rule.Resources, resource.Resource) && slices.Contains(rule.Verbs, "delete")
	})
}

// GuardOwners has the operator's writes refused as by the admission plugin OwnerReferencesPermissionEnforcement, which OpenShift runs.
func (w *Cluster) GuardOwners(r *controllers.Reconciler) {
	admit := func(kind schema.GroupVersionKind, next Owned) error {
		live, err := testScheme.New(kind)
		w.Must(err)
		if !w.Get(next.GetName(), live.(client.Object)) || len(live.(client.Object).GetOwnerReferences()) == len(next.GetOwnerReferences()) || mayDelete(w.T, kind) {
			return nil
		}
		return apierrors.NewForbidden(schema.GroupResource{Resource: strings.ToLower(kind.Kind)}, next.GetName(),
			errors.New("cannot set an ownerRef on a resource you can't delete: , <nil>"))
	}
	r.Client = interceptor.NewClient(r.Client.(client.WithWatch), interceptor.Funcs{
		Patch: func(ctx context.Context, c client.WithWatch, o client.Object, p client.Patch, opts ...client.PatchOption) error {
			kind, err := apiutil.GVKForObject(o, testScheme)
			w.Must(err)
			if err := admit(kind, o); err != nil {
				return err
			}
			return c.Patch(ctx, o, p, opts...)
		},
		Apply: func(ctx context.Context, c client.WithWatch, o runtime.ApplyConfiguration, opts ...client.ApplyOption) error {
			if err := admit(o.(interface {
				GroupVersionKind() schema.GroupVersionKind
			}).GroupVersionKind(), o.(Owned)); err != nil {
				return err
			}
			return c.Apply(ctx, o, opts...)
		},
	})
}
