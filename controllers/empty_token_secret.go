package controllers

import (
	"encoding/json"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/posnet/posnet/api/v1alpha1"
)

// warnOfEmptyTokenSecret emits an event for each change of a spec with tokenSecret: "", which a template gives for a
// variable without a value. The caller knows that nothing else makes the API require a token.
func (r *Reconciler) warnOfEmptyTokenSecret(n *v1alpha1.PoSNetwork) {
	changed := n.Generation != n.Status.ObservedGeneration
	if changed && n.Spec.API.TokenSecret == "" && slices.ContainsFunc(n.ManagedFields, setsTokenSecret) {
		r.Events.Eventf(n, nil, corev1.EventTypeWarning, "EmptyTokenSecret", "Reconcile",
			"the API is open to clients without a token, because spec.api.tokenSecret is empty: "+
				"name a Secret, set spec.api.requireToken, or remove the field")
	}
}

// setsTokenSecret reports whether a writer has set spec.api.tokenSecret. The Go type does not tell "" from no value.
func setsTokenSecret(writer metav1.ManagedFieldsEntry) bool {
	var fields map[string]any
	if writer.FieldsV1 == nil || json.Unmarshal(writer.FieldsV1.GetRawBytes(), &fields) != nil {
		return false
	}
	_, found, _ := unstructured.NestedFieldNoCopy(fields, "f:spec", "f:api", "f:tokenSecret")
	return found
}
