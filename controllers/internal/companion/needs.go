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
	// The rest is checked with the nodes. Logins to a registry also change often, and must not restart the pod.
	own := &corev1.PodSpec{Containers: pod.Containers, Volumes: pod.Volumes, ServiceAccountName: pod.ServiceAccountName}
	in := preflight.Input{Network: r.Nodes.Network.Name, Template: own}
	findings, err := preflight.Check(in, func(ref preflight.Reference) (preflight.Object, error) {
		object, err := r.Cluster.Resolve(ctx, ref)
		if ref.Kind != preflight.ServiceAccount {
			read.objects = append(read.objects, object)
		}
		return object, err
	})
	if err != nil {
		return read, err
	}
	if len(findings) > 0 {
		read.lacks = findings[0]
		return read, nil
	}

	read.lacks, err = r.missingClaim(ctx, pod)
	return read, err
}

func (r *Runner) missingClaim(ctx context.Context, pod *corev1.PodSpec) (string, error) {
	for _, v := range pod.Volumes {
		if v.PersistentVolumeClaim == nil {
			continue
		}
		name := v.PersistentVolumeClaim.ClaimName
		found, err := r.Cluster.Get(ctx, name, &corev1.PersistentVolumeClaim{})
		if err != nil {
			return "", err
		}
		if !found {
			return fmt.Sprintf("PersistentVolumeClaim %s does not exist, so no pod can start: create it", name), nil
		}
	}
	return "", nil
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
