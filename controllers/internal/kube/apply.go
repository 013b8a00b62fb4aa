package kube

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/node/chain"
)

// appliedAnnotation is a hash of the applied manifest. It changes when a field is removed, which a comparison of values
// would miss.
const appliedAnnotation = v1alpha1.Group + "/applied"

// Apply writes o by server-side apply if the object in the cluster differs. An object of another owner is not changed.
func (k *Objects) Apply(ctx context.Context, o desired.Object) (problem.List, error) {
	return k.ApplyOver(ctx, o, nil)
}

// ApplyOver is apply for an object that has parts of an earlier read of itself, the base. It fails with a conflict
// instead of reverting what was written since. With a nil base, it applies over any version.
func (k *Objects) ApplyOver(
	ctx context.Context, o desired.Object, base *metav1.ObjectMeta,
) (problem.List, error) {
	manifest, hash, err := hashedManifest(o)
	if err != nil {
		return nil, err
	}
	kind := o.GetObjectKind().GroupVersionKind().Kind
	writeKey := kind + "/" + o.GetName() + "/" + hash

	live, err := k.Live(ctx, o)
	switch {
	case err != nil:
		return nil, err
	case live == nil && base != nil:
		return nil, apierrors.NewConflict(schema.GroupResource{Resource: kind}, o.GetName(), errors.New("it was deleted"))
	case live == nil:
		return nil, k.serverSideApply(ctx, manifest, writeKey)
	case !Owns(k.Network, live) && live.GetDeletionTimestamp() != nil: // not an error: the pods can run without it
		return problem.List{earlierOwner(live)}, nil
	case !Owns(k.Network, live):
		return nil, Foreign(live)
	}

	have, err := desired.Manifest(live)
	if err != nil {
		return nil, err
	}
	at := missingPath(manifest.Object, have, "")
	if at == "" {
		return nil, nil
	}
	log.FromContext(ctx).V(1).Info("object differs from what is declared", "kind", kind, "object_name", o.GetName(), "at", at)
	if k.contested(writeKey) {
		return problem.List{problem.New(v1alpha1.ReasonObjectContested,
			"%s %s is reverted each time the operator corrects it (%s): another client manages it, "+
				"perhaps a second installation of the operator that watches this namespace; leave it to one of them",
			kind, o.GetName(), strings.TrimPrefix(at, "."))}, nil
	}

	live, err = k.freePorts(ctx, o, live)
	if err != nil {
		return nil, err
	}
	if err := k.confirmOwner(ctx, live, manifest); err != nil {
		return nil, err
	}
	manifest.SetResourceVersion(live.GetResourceVersion()) // fail if the object has changed since it was read
	if base != nil {
		manifest.SetResourceVersion(base.ResourceVersion)
		manifest.SetUID(base.UID) // the resource version alone would let the API server create a deleted object again
	}
	return nil, k.serverSideApply(ctx, manifest, writeKey)
}

// hashedManifest is the manifest of an object, annotated with its own hash.
func hashedManifest(o desired.Object) (manifest *unstructured.Unstructured, hash string, err error) {
	fields, err := desired.Manifest(o)
	if err != nil {
		return nil, "", err
	}
	manifest = &unstructured.Unstructured{Object: fields}
	text, err := manifest.MarshalJSON()
	if err != nil {
		return nil, "", fmt.Errorf("write %s %s: %w", o.GetObjectKind().GroupVersionKind().Kind, o.GetName(), err)
	}

	hash = chain.Sum(text).String()[:16]
	annotations := maps.Clone(o.GetAnnotations())
	annotations[appliedAnnotation] = hash
	manifest.SetAnnotations(annotations)
	return manifest, hash, nil
}

// serverSideApply writes a manifest, and remembers the write under writeKey.
func (k *Objects) serverSideApply(
	ctx context.Context, manifest *unstructured.Unstructured, writeKey string,
) error {
	kind, name := manifest.GetKind(), manifest.GetName()
	configuration := client.ApplyConfigurationFromUnstructured(manifest)
	err := k.Writer("apply", manifest).Apply(ctx, configuration, client.FieldOwner(FieldOwner), client.ForceOwnership)
	if err != nil {
		return fmt.Errorf("apply %s %s: %w", kind, name, err)
	}
	k.recordWrite(writeKey)
	return nil
}

// freePorts removes ports of a live Service that conflict with declared ones by name or number. Server-side apply
// merges ports by number, so a declared port could become a second one of the same name.
func (k *Objects) freePorts(ctx context.Context, want, live desired.Object) (desired.Object, error) {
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
			w.NodePort = cmp.Or(w.NodePort, next.Spec.Ports[i].NodePort)
			next.Spec.Ports = append(slices.DeleteFunc(next.Spec.Ports, clashes), w)
		}
	}
	return next, k.Patch(ctx, live, next)
}

// Live reads the object of o's kind and name; nil if there is none. The cache lacks objects without the operator's label.
func (k *Objects) Live(ctx context.Context, o desired.Object) (desired.Object, error) {
	for _, from := range []client.Reader{k.Cache, k.APIReader} {
		live := o.DeepCopyObject().(desired.Object)
		found, err := read(ctx, from, k.Network, o.GetName(), live)
		if err != nil {
			return nil, err
		}
		if found {
			live.GetObjectKind().SetGroupVersionKind(o.GetObjectKind().GroupVersionKind())
			return live, nil
		}
	}
	return nil, nil
}

// missingPath is the path of the first value in want that have lacks; "" if have covers want. Each element of a list
// must be covered by some element. Additional values in have are defaults, or set by others.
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
