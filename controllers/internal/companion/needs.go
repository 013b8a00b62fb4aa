package companion

import (
	"context"
	"encoding/json"
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers/internal/preflight"
	"github.com/posnet/posnet/node/chain"
)

// needs are the objects of the owner to which a pod refers.
type needs struct {
	objects []preflight.Object // its Secrets and ConfigMaps
	lacks   string             // the first that is missing or incomplete, with the remedy
}

func (r *Runner) readNeeds(ctx context.Context, pod *corev1.PodSpec) (read needs, err error) {
	read.lacks, err = preflight.Missing(pod, func(ref preflight.Reference) (preflight.Object, error) {
		object, err := r.Cluster.Resolve(ctx, ref)
		if ref.Kind == preflight.Secret || ref.Kind == preflight.ConfigMap {
			read.objects = append(read.objects, object)
		}
		return object, err
	})
	return read, err
}

// digest changes with any of the values. A Secret is hashed with its UID, so that reading a pod does not allow to
// guess a password.
func digest(values ...any) (string, error) {
	text, err := json.Marshal(values)
	if err != nil {
		return "", fmt.Errorf("hash the inputs of a pod: %w", err)
	}
	return chain.Sum(text).String()[:16], nil
}
