package kube

import (
	"context"
	"encoding/json"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// A record is JSON in an annotation, usually of the genesis ConfigMap. That object is read without a cache, and outlives
// both the operator's memory and the status.

// ReadRecord returns the zero value if there is no holder, or the record is missing or invalid.
func ReadRecord[T any](holder client.Object, annotation string) T {
	var record, none T
	if holder == nil || json.Unmarshal([]byte(holder.GetAnnotations()[annotation]), &record) != nil {
		return none
	}
	return record
}

// WithRecord is a copy of holder that has the record.
func WithRecord(holder client.Object, annotation string, record any) (client.Object, error) {
	text, err := json.Marshal(record)
	if err != nil {
		return nil, fmt.Errorf("encode the annotation %s: %w", annotation, err)
	}

	next := holder.DeepCopyObject().(client.Object)
	meta := metav1.ObjectMeta{Annotations: next.GetAnnotations()}
	metav1.SetMetaDataAnnotation(&meta, annotation, string(text))
	next.SetAnnotations(meta.Annotations)
	return next, nil
}

// StoreRecord writes a record if it has changed, and returns the holder with it. It is a conflict if the holder has
// changed since it was read.
func (k *Objects) StoreRecord(ctx context.Context, holder client.Object, annotation string, record any) (client.Object, error) {
	next, err := WithRecord(holder, annotation, record)
	if err != nil {
		return nil, err
	}
	return next, k.Patch(ctx, holder, next)
}
