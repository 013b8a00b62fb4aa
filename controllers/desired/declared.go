package desired

import (
	"encoding/json"

	appsv1 "k8s.io/api/apps/v1"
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
