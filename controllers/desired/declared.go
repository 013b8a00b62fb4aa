package desired

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/posnet/posnet/api/v1alpha1"
)

// ByInputs has a fact about each pod template of the StatefulSet, by the template's [PodInputs].
type ByInputs map[string]string

// DeclaredRevisionsOf names the ControllerRevision of each pod template as the operator wrote it. A revision includes what
// the API server and its webhooks added, and does not depend on the version of the operator. Without an entry, the live
// template counts as declared.
func DeclaredRevisionsOf(set *appsv1.StatefulSet) ByInputs {
	return readByInputs(set.Annotations[DeclaredRevisionsAnnotation])
}

// DeclaredImagesOf has the image of each pod template before admission, which may add a mirror or a digest. Without an
// entry, the image in the template counts as declared.
func DeclaredImagesOf(set *appsv1.StatefulSet) ByInputs {
	return readByInputs(set.Annotations[DeclaredImagesAnnotation])
}

// readByInputs returns an empty map for a missing or invalid annotation.
func readByInputs(annotation string) ByInputs {
	var stored ByInputs
	if json.Unmarshal([]byte(annotation), &stored) != nil || stored == nil {
		return ByInputs{}
	}
	return stored
}

// Annotate stores the facts in an annotation of a StatefulSet, unless there are none.
func (b ByInputs) Annotate(set *appsv1.StatefulSet, annotation string) {
	if len(b) > 0 {
		set.Annotations[annotation] = encode(json.Marshal, b)
	}
}

// restartAnnotations are those with which `kubectl rollout restart`, Reloader and Rancher have pods replaced.
var restartAnnotations = []string{
	"kubectl.kubernetes.io/restartedAt", "reloader.stakater.com/last-reloaded-from", "cattle.io/timestamp",
}

// AsksForRestart reports whether a live pod template has a request for a restart that the declared one lacks.
func AsksForRestart(declared, live *corev1.PodTemplateSpec) bool {
	return slices.ContainsFunc(restartAnnotations, func(key string) bool { return declared.Annotations[key] != live.Annotations[key] })
}

// EditedFields lists the paths at which a live pod template differs from the declared one, such as
// "spec.containers[node].image". Requests for a restart and spec.metadata are no edits.
func EditedFields(n *v1alpha1.PoSNetwork, declared, live *corev1.PodTemplateSpec) ([]string, error) {
	declared, live = declared.DeepCopy(), live.DeepCopy()
	for _, template := range []*corev1.PodTemplateSpec{declared, live} {
		InheritMetadata(n, &template.ObjectMeta)
		for _, key := range restartAnnotations {
			delete(template.Annotations, key)
		}
	}

	changes, err := TemplateChanges(declared, live)
	var paths []string
	for _, change := range changes {
		paths = append(paths, change.Path)
	}
	return paths, err
}

// FieldChange is one difference between two pod templates.
type FieldChange struct {
	Path     string
	From, To any // as decoded from JSON; nil if the field is absent
}

// TemplateChanges lists the differences between two pod templates.
func TemplateChanges(from, to *corev1.PodTemplateSpec) ([]FieldChange, error) {
	var fields [2]map[string]any
	for i, template := range []*corev1.PodTemplateSpec{from, to} {
		var err error
		fields[i], err = runtime.DefaultUnstructuredConverter.ToUnstructured(template)
		if err != nil {
			return nil, fmt.Errorf("compare pod templates: %w", err)
		}
	}
	return differences("", fields[0], fields[1]), nil
}

func differences(path string, a, b any) (changes []FieldChange) {
	if encode(json.Marshal, a) == encode(json.Marshal, b) {
		return nil
	}

	if a != nil && b != nil {
		inA, inB := children(a), children(b)
		all := maps.Clone(inA)
		maps.Copy(all, inB)
		for _, step := range slices.Sorted(maps.Keys(all)) {
			changes = append(changes, differences(path+step, inA[step], inB[step])...)
		}
	}

	if len(changes) == 0 { // an added or removed field, a plain value, or a list in another order
		return []FieldChange{{Path: strings.TrimPrefix(path, "."), From: a, To: b}}
	}
	return changes
}

// children are the fields of an object or the named elements of a list, by their step in a path.
func children(value any) map[string]any {
	found := map[string]any{}
	switch v := value.(type) {
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(v)) {
			if v[key] != nil {
				found["."+key] = v[key]
			}
		}
	case []any:
		for _, element := range v {
			object, _ := element.(map[string]any)
			if name, named := object["name"].(string); named {
				found["["+name+"]"] = element
			}
		}
	}
	return found
}
