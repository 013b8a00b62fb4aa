package kube

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/node/chain"
)

// admittedAnnotation is on an object whose values admission has replaced, such as an image or a request. It is a hash of
// the manifest and of the API server's answer to it. While the object has that hash, another write would change nothing.
const admittedAnnotation = v1alpha1.Group + "/admitted"

// differingPath is where an object differs from its manifest; "" if it has the manifest's values, or those that admission
// has made of them.
func differingPath(manifest *unstructured.Unstructured, live desired.Object) (string, error) {
	have, err := desired.Manifest(live)
	if err != nil {
		return "", err
	}
	at := missingPath(manifest.Object, have, "")
	if at == "" {
		return "", nil
	}

	hash, err := admittedHash(manifest, live)
	if err != nil || hash == live.GetAnnotations()[admittedAnnotation] {
		return "", err
	}
	return at, nil
}

// recordCreation annotates an object that has just been created, if admission has replaced values. A patch does that,
// because sending the manifest again would undo a policy that acts only on creation.
func (k *Objects) recordCreation(ctx context.Context, manifest *unstructured.Unstructured, answer desired.Object) error {
	hash, err := hashIfAdjusted(manifest, answer)
	if err != nil || hash == "" {
		return err
	}

	annotated := answer.DeepCopyObject().(desired.Object)
	annotated.SetAnnotations(withAdmitted(answer.GetAnnotations(), hash))
	return k.Writer("patch", annotated).Patch(ctx, annotated, client.MergeFrom(answer), client.FieldOwner(FieldOwner))
}

// recordUpdate annotates an object that has just been updated, if admission has replaced values. It returns the object as
// it is then, also with an error.
func (k *Objects) recordUpdate(
	ctx context.Context, manifest *unstructured.Unstructured, answer desired.Object, over *metav1.ObjectMeta,
) (desired.Object, error) {
	hash, err := hashIfAdjusted(manifest, answer)
	if err != nil || hash == "" {
		return answer, err
	}

	// Admission gets the same input again. With a patch, it would adjust its own result.
	annotated := manifest.DeepCopy()
	annotated.SetAnnotations(withAdmitted(manifest.GetAnnotations(), hash))
	second, err := k.serverSideApply(ctx, annotated, over)
	if err != nil {
		return answer, err
	}

	// If the same input has another result, no annotation can ever match.
	secondHash, err := admittedHash(manifest, second)
	if err == nil && secondHash != hash {
		if k.Memory.rewritten == nil {
			k.Memory.rewritten = map[string]string{}
		}
		k.Memory.rewritten[ObjectName(second)] = secondHash
	}
	return second, err
}

// isAsRewritten reports whether an object is as the last write has left it, under a policy that changes it at each write.
func (k *Objects) isAsRewritten(manifest *unstructured.Unstructured, live desired.Object) bool {
	hash, err := admittedHash(manifest, live)
	return err == nil && hash == k.Memory.rewritten[ObjectName(live)]
}

// hashIfAdjusted is the value of [admittedAnnotation] that an answer needs; "" if it needs none, or has it.
func hashIfAdjusted(manifest *unstructured.Unstructured, answer desired.Object) (string, error) {
	at, err := differingPath(manifest, answer)
	if err != nil || at == "" {
		return "", err
	}
	return admittedHash(manifest, answer)
}

func withAdmitted(annotations map[string]string, hash string) map[string]string {
	all := map[string]string{}
	maps.Copy(all, annotations)
	all[admittedAnnotation] = hash
	return all
}

// admittedHash is the value of [admittedAnnotation]. It leaves out the metadata that the API server and other controllers
// change by themselves.
func admittedHash(manifest *unstructured.Unstructured, stored desired.Object) (string, error) {
	content, err := desired.Manifest(stored)
	if err != nil {
		return "", err
	}
	delete(content, "metadata")

	declared := manifest.GetAnnotations()
	annotations := maps.Clone(stored.GetAnnotations())
	maps.DeleteFunc(annotations, func(key, _ string) bool {
		_, isDeclared := declared[key]
		return !isDeclared
	})

	text, err := json.Marshal([]any{declared[appliedAnnotation], content, annotations, stored.GetLabels(), stored.GetOwnerReferences()})
	if err != nil {
		return "", fmt.Errorf("hash %s: %w", ObjectName(stored), err)
	}
	return chain.Sum(text).String()[:16], nil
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
