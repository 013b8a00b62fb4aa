package controllers

import (
	"context"
	"encoding/json"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// A record is JSON in an annotation of the genesis ConfigMap. That object is read without a cache, and outlives both the
// operator's memory and the status.

// genesisRecord reads a record. It returns the zero value if there is no genesis, or the record is missing or invalid.
func genesisRecord[T any](genesis *storedGenesis, annotation string) T {
	var record, none T
	if genesis == nil || json.Unmarshal([]byte(genesis.configMap.Annotations[annotation]), &record) != nil {
		return none
	}
	return record
}

// storeGenesisRecord writes a record if it has changed. It is a conflict if the ConfigMap has changed since it was read.
func (r *Reconciler) storeGenesisRecord(ctx context.Context, genesis *storedGenesis, annotation string, record any) error {
	text, err := json.Marshal(record)
	if err != nil {
		return fmt.Errorf("encode the annotation %s: %w", annotation, err)
	}
	next := genesis.configMap.DeepCopy()
	metav1.SetMetaDataAnnotation(&next.ObjectMeta, annotation, string(text))
	return r.patchIfChanged(ctx, genesis.configMap, next)
}
