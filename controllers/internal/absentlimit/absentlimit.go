// Package absentlimit reads spec.params.staking.absentLimit, whose default in the CRD is not that of a new chain.
package absentlimit

import (
	"encoding/json"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/chain"
)

// FormerDefault was the default absentLimit up to 0.8.0. The API server still writes it into a params.staking that
// lacks the field: with another default, the manifests of existing networks would change an immutable field.
const FormerDefault = 1000

// Declared is the limit that the owner has chosen for a new chain, or nil for the default.
func Declared(n *v1alpha1.PoSNetwork) *int64 {
	staking := n.Spec.Params.Staking
	if staking == nil || (mayBeDefault(staking.AbsentLimit) && !isApplied(n)) {
		return nil
	}
	return staking.AbsentLimit
}

func mayBeDefault(limit *int64) bool { return limit == nil || *limit == FormerDefault }

// Compared is the limit that a spec stands for beside an existing genesis. Either default fits either
// genesis: the spec tells neither which release has made the chain, nor who wrote the field before a restore.
func Compared(declared *int64, inGenesis uint64) uint64 {
	switch {
	case !mayBeDefault(declared):
		return uint64(*declared)
	case inGenesis == chain.DefaultAbsentLimit:
		return inGenesis
	}
	return FormerDefault
}

// isApplied reports whether a manifest is known to have the field. Only an apply records that: the writer of
// a plain create or update also owns the defaults that the API server has added.
func isApplied(n *v1alpha1.PoSNetwork) bool {
	for _, writer := range n.ManagedFields {
		isApply := writer.Operation == metav1.ManagedFieldsOperationApply && writer.FieldsV1 != nil
		if isApply && hasField(writer.FieldsV1.GetRawBytes(), "f:spec", "f:params", "f:staking", "f:absentLimit") {
			return true
		}
	}
	manifest := n.Annotations[corev1.LastAppliedConfigAnnotation]
	return hasField([]byte(manifest), "spec", "params", "staking", "absentLimit")
}

// hasField reports whether a text is a JSON object with a value at a path.
func hasField(text []byte, path ...string) bool {
	var object map[string]any
	if json.Unmarshal(text, &object) != nil {
		return false
	}
	value, _, _ := unstructured.NestedFieldNoCopy(object, path...)
	return value != nil
}
