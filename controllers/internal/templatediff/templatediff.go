// Package templatediff compares two pod templates of a StatefulSet.
//
// An edit by hand is reported and not reverted: other controllers edit pod templates too, and reverting their edits
// would restart validators without end. The operator compares the template with the ControllerRevision that it wrote,
// because what it would render now differs between its versions.
package templatediff

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
)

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
		desired.InheritMetadata(n, &template.ObjectMeta)
		for _, key := range restartAnnotations {
			delete(template.Annotations, key)
		}
	}

	changes, err := Changes(declared, live)
	var paths []string
	for _, change := range changes {
		paths = append(paths, change.Path)
	}
	return paths, err
}

// Overlaps reports whether a path is one of some others, is inside one, or contains one.
func Overlaps(path string, others []string) bool {
	contains := func(outer, inner string) bool {
		rest, found := strings.CutPrefix(inner, outer)
		return found && (rest == "" || rest[0] == '.' || rest[0] == '[')
	}
	return slices.ContainsFunc(others, func(other string) bool { return contains(path, other) || contains(other, path) })
}

// Change is one difference between two pod templates.
type Change struct {
	Path     string
	From, To any // as decoded from JSON; nil if the field is absent
}

// Changes lists the differences between two pod templates.
func Changes(from, to *corev1.PodTemplateSpec) ([]Change, error) {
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

func differences(path string, a, b any) (changes []Change) {
	if reflect.DeepEqual(a, b) {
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
		return []Change{{Path: strings.TrimPrefix(path, "."), From: a, To: b}}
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
