package kube

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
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
// What admission makes of o is no difference.
func (k *Objects) Apply(ctx context.Context, o desired.Object) (problem.List, error) {
	_, found, err := k.ApplyOver(ctx, o, nil)
	return found, err
}

// ApplyOver is apply for an object that has parts of an earlier read of itself, the base. It fails with a conflict
// instead of reverting what was written since. With a nil base, it applies over any version.
//
// stored is the object as the API server has it afterwards, also after a failed write. It is nil unless the network is
// known to have one.
func (k *Objects) ApplyOver(
	ctx context.Context, o desired.Object, base *metav1.ObjectMeta,
) (stored desired.Object, found problem.List, err error) {
	manifest, hash, err := hashedManifest(o)
	if err != nil {
		return nil, nil, err
	}
	kind := o.GetObjectKind().GroupVersionKind().Kind
	writeKey := kind + "/" + o.GetName() + "/" + hash

	live, err := k.Live(ctx, o)
	switch {
	case err != nil:
		return nil, nil, err
	case live == nil && base != nil:
		return nil, nil, apierrors.NewConflict(schema.GroupResource{Resource: kind}, o.GetName(), errors.New("it was deleted"))
	case live == nil:
		stored, err = k.create(ctx, manifest, writeKey)
		return stored, nil, err
	case !Owns(k.Network, live) && live.GetDeletionTimestamp() != nil: // not an error: the pods can run without it
		return nil, problem.List{earlierOwner(live)}, nil
	case !Owns(k.Network, live):
		return nil, nil, Foreign(live)
	}

	at, err := differingPath(manifest, live)
	if err != nil || at == "" {
		return live, nil, err
	}
	log.FromContext(ctx).V(1).Info("object differs from what is declared", "kind", kind, "object_name", o.GetName(), "at", at)
	if k.isAsRewritten(manifest, live) {
		return live, NotIdempotent(ObjectName(live), strings.TrimPrefix(at, ".")), nil
	}
	if k.contested(writeKey) {
		return live, reverted(ObjectName(live), strings.TrimPrefix(at, ".")), nil
	}

	freed, err := k.freePorts(ctx, o, live)
	if err != nil {
		return live, nil, err
	}
	if err := k.confirmOwner(ctx, freed, manifest); err != nil {
		return live, nil, err
	}
	stored, err = k.update(ctx, manifest, base, freed.GetResourceVersion(), writeKey)
	return cmp.Or(stored, live), nil, err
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

// create applies a manifest whose object does not exist, and returns the API server's answer.
func (k *Objects) create(ctx context.Context, manifest *unstructured.Unstructured, writeKey string) (desired.Object, error) {
	answer, err := k.serverSideApply(ctx, manifest, &metav1.ObjectMeta{})
	if err != nil {
		return nil, err
	}
	k.recordWrite(writeKey)

	// The next write of a StatefulSet keeps its template anyway, and one now could change that under its first pods.
	if _, isSet := answer.(*appsv1.StatefulSet); !isSet {
		logUnrecorded(ctx, manifest, k.recordCreation(ctx, manifest, answer))
	}
	return answer, nil
}

// update writes a manifest over the base, or else over the version that was read. It returns the API server's answer.
func (k *Objects) update(
	ctx context.Context, manifest *unstructured.Unstructured, base *metav1.ObjectMeta, version, writeKey string,
) (desired.Object, error) {
	// The base has a UID too: its resource version alone would let the API server create a deleted object again.
	answer, err := k.serverSideApply(ctx, manifest, cmp.Or(base, &metav1.ObjectMeta{ResourceVersion: version}))
	if err != nil {
		return nil, err
	}
	k.recordWrite(writeKey)

	// Controllers write the status of a new version at once, so only a manifest with a base must be applied over that version.
	over := &metav1.ObjectMeta{UID: answer.GetUID()}
	if base != nil {
		over.ResourceVersion = answer.GetResourceVersion()
	}
	answer, err = k.recordUpdate(ctx, manifest, answer, over)
	logUnrecorded(ctx, manifest, err)
	return answer, nil
}

// logUnrecorded takes the result of recording admission. The write itself has succeeded, and after an error the next
// reconcile applies the manifest again.
func logUnrecorded(ctx context.Context, manifest *unstructured.Unstructured, err error) {
	if err != nil {
		log.FromContext(ctx).V(1).Info("adjusted object not annotated", "object_name", manifest.GetName(), "error", err)
	}
}

// serverSideApply returns the API server's answer. The stored object must have the resource version and the UID of over,
// where those are set.
func (k *Objects) serverSideApply(
	ctx context.Context, manifest *unstructured.Unstructured, over *metav1.ObjectMeta,
) (desired.Object, error) {
	request := manifest.DeepCopy() // the answer replaces its content
	request.SetResourceVersion(over.ResourceVersion)
	request.SetUID(over.UID)

	configuration := client.ApplyConfigurationFromUnstructured(request)
	err := k.writer("apply", variantOf(manifest, over), manifest).Apply(ctx, configuration, client.FieldOwner(FieldOwner), client.ForceOwnership)
	if err != nil {
		return nil, fmt.Errorf("apply %s %s: %w", manifest.GetKind(), manifest.GetName(), err)
	}

	answer, err := k.Cache.Scheme().New(manifest.GroupVersionKind())
	if err == nil {
		err = runtime.DefaultUnstructuredConverter.FromUnstructured(request.Object, answer)
	}
	if err != nil {
		return nil, fmt.Errorf("read the applied %s %s: %w", manifest.GetKind(), manifest.GetName(), err)
	}
	return answer.(desired.Object), nil
}

// variantOf tells the applies of an object apart that must not wait for each other after a timeout. A webhook may hold only
// updates. A new disruption budget is urgent, and rare enough not to displace the other writes.
func variantOf(manifest *unstructured.Unstructured, over *metav1.ObjectMeta) string {
	switch {
	case over.ResourceVersion == "" && over.UID == "":
		return "creation"
	case manifest.GetKind() == "PodDisruptionBudget":
		return manifest.GetAnnotations()[appliedAnnotation]
	}
	return ""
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
