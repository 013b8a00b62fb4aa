package controllers

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/node/chain"
)

// appliedAnnotation is a hash of the applied manifest. It changes when a field is removed, which a comparison of values would miss.
const appliedAnnotation = v1alpha1.Group + "/applied"

// applyWorkload applies the objects of package desired, and removes those that the spec does not ask for any more.
func (p *pass) applyWorkload(ctx context.Context) error {
	if err := p.disableRollingUpdate(ctx); err != nil {
		return err
	}
	n := p.o.net
	objects, err := desired.Objects(p.d.input(p.o, p.r.Config))
	if err != nil {
		return blocked(v1alpha1.ReasonInvalidSpec, "%v", err)
	}
	for _, object := range objects {
		if set, ok := object.(*appsv1.StatefulSet); ok {
			err = p.applySet(ctx, set)
		} else {
			err = p.r.apply(ctx, n, object, p.found)
		}
		if err != nil {
			return err
		}
	}
	optional := []client.Object{
		&networkingv1.NetworkPolicy{ObjectMeta: metav1.ObjectMeta{Name: n.Name}},
		&networkingv1.Ingress{ObjectMeta: metav1.ObjectMeta{Name: desired.APIServiceName(n.Name)}},
	}
	if n.Spec.Join != nil && p.o.genesis != nil {
		optional = append(optional, &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: desired.IdentityName(n.Name)}})
	}
	for _, object := range optional {
		if err == nil && !slices.ContainsFunc(objects, func(one desired.Object) bool { return objectName(one) == objectName(object) }) {
			err = p.r.remove(ctx, n, object)
		}
	}
	return err
}

// apply writes o by server-side apply if the object in the cluster differs. An object of another owner is not changed.
func (r *Reconciler) apply(ctx context.Context, n *v1alpha1.PoSNetwork, o desired.Object, found *problems) error {
	kind := o.GetObjectKind().GroupVersionKind().Kind
	manifest, err := desired.Manifest(o)
	if err != nil {
		return err
	}
	u := &unstructured.Unstructured{Object: manifest}
	text, err := u.MarshalJSON()
	if err != nil {
		return fmt.Errorf("write %s %s: %w", kind, o.GetName(), err)
	}
	hash := chain.Sum(text).String()[:16]
	content := kind + "/" + o.GetName() + "/" + hash
	annotations := maps.Clone(o.GetAnnotations())
	annotations[appliedAnnotation] = hash
	u.SetAnnotations(annotations)

	live, err := r.live(ctx, n, o)
	if err != nil {
		return err
	}
	switch {
	case live == nil:
	case !owns(n, live) && live.GetDeletionTimestamp() != nil: // the pods do not need it
		*found = append(*found, earlierOwner(live))
		return nil
	case !owns(n, live):
		return foreign(live)
	default:
		have, err := desired.Manifest(live)
		if err != nil {
			return err
		}
		at := missingPath(u.Object, have, "")
		if at == "" {
			return nil
		}
		log.FromContext(ctx).V(1).Info("object differs from what is declared", "kind", kind, "name", o.GetName(), "at", at)
		if r.contested(n, content) {
			found.add(v1alpha1.ReasonObjectContested, "%s %s is reverted each time the operator corrects it (%s): another client manages it, "+
				"perhaps a second installation of the operator that watches this namespace; leave it to one of them", kind, o.GetName(), strings.TrimPrefix(at, "."))
			return nil
		}
		if live, err = r.freePorts(ctx, o, live); err != nil {
			return err
		}
		if err := r.confirmOwner(ctx, live, u); err != nil {
			return err
		}
		// Fail if the object has changed since it was read.
		u.SetResourceVersion(live.GetResourceVersion())
	}
	if err := r.writes("apply", u).Apply(ctx, client.ApplyConfigurationFromUnstructured(u), client.FieldOwner(FieldOwner), client.ForceOwnership); err != nil {
		return fmt.Errorf("apply %s %s: %w", kind, o.GetName(), err)
	}
	r.recordWrite(n, content)
	return nil
}

// freePorts removes ports of a live Service that conflict with declared ones by name or number. Server-side apply merges ports by
// number, so a declared port could become a second one of the same name.
func (r *Reconciler) freePorts(ctx context.Context, want, live desired.Object) (desired.Object, error) {
	wanted, isService := want.(*corev1.Service)
	if !isService {
		return live, nil
	}
	next := live.DeepCopyObject().(*corev1.Service)
	for _, w := range wanted.Spec.Ports {
		clashes := func(have corev1.ServicePort) bool {
			return have.Name == w.Name || (have.Port == w.Port && have.Protocol == w.Protocol)
		}
		if i := slices.IndexFunc(next.Spec.Ports, clashes); i >= 0 {
			w.NodePort = next.Spec.Ports[i].NodePort
			next.Spec.Ports = append(slices.DeleteFunc(next.Spec.Ports, clashes), w)
		}
	}
	return next, r.patchIfChanged(ctx, live, next)
}

// live reads the object of o's kind and name; nil: there is none. The cache lacks objects without the operator's label.
func (r *Reconciler) live(ctx context.Context, n *v1alpha1.PoSNetwork, o desired.Object) (desired.Object, error) {
	for _, from := range []client.Reader{r.Client, r.Reader} {
		live := o.DeepCopyObject().(desired.Object)
		if found, err := read(ctx, from, n, o.GetName(), live); err != nil {
			return nil, err
		} else if found {
			live.GetObjectKind().SetGroupVersionKind(o.GetObjectKind().GroupVersionKind())
			return live, nil
		}
	}
	return nil, nil
}

// missingPath is the path of the first value in want that have lacks; "" if have covers want. Each element of a list must be
// covered by some element. Additional values in have are defaults, or set by others.
func missingPath(want, have any, path string) string {
	switch w := want.(type) {
	case map[string]any:
		h, _ := have.(map[string]any)
		for _, k := range slices.Sorted(maps.Keys(w)) {
			if at := missingPath(w[k], h[k], path+"."+k); at != "" {
				return at
			}
		}
	case []any:
		h, _ := have.([]any)
		for i, v := range w {
			if !slices.ContainsFunc(h, func(candidate any) bool { return missingPath(v, candidate, path) == "" }) {
				return fmt.Sprintf("%s[%d]", path, i)
			}
		}
	default:
		if want != have {
			return path
		}
	}
	return ""
}

// patchIfChanged patches the difference between two versions of an object, if there is one. A concurrent change is a conflict.
func (r *Reconciler) patchIfChanged(ctx context.Context, old, next client.Object) error {
	plain, err := client.MergeFrom(old).Data(next)
	if err != nil {
		return fmt.Errorf("compare two versions of %s: %w", old.GetName(), err)
	}
	if string(plain) == "{}" {
		return nil
	}
	if err := r.confirmOwner(ctx, old, next); err != nil {
		return err
	}
	patch := client.MergeFromWithOptions(old, client.MergeFromWithOptimisticLock{})
	if err := r.writes("patch", next).Patch(ctx, next, patch, client.FieldOwner(FieldOwner)); err != nil {
		return fmt.Errorf("patch %s: %w", old.GetName(), err)
	}
	return nil
}

// create fails if the object exists.
func (r *Reconciler) create(ctx context.Context, o client.Object) error {
	if err := r.writes("create", o).Create(ctx, o, client.FieldOwner(FieldOwner)); err != nil {
		return fmt.Errorf("create %s: %w", objectName(o), err)
	}
	return nil
}

// remove deletes an object that the spec does not ask for any more, if it is the network's.
func (r *Reconciler) remove(ctx context.Context, n *v1alpha1.PoSNetwork, o client.Object) error {
	if found, err := read(ctx, r.Client, n, o.GetName(), o); err != nil || !found || !owns(n, o) {
		return err
	}
	if err := client.IgnoreNotFound(r.writes("delete", o).Delete(ctx, o)); err != nil {
		return fmt.Errorf("delete %T: %w", o, err)
	}
	return nil
}
