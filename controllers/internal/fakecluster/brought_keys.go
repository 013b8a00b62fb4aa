package fakecluster

import (
	"context"
	"fmt"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/keys"
)

// bringKeys creates the Secret from which each new volume gets its keys.
func (w *Cluster) bringKeys(name string, replicas int32) {
	secret := &corev1.Secret{Name: name, Namespace: Namespace, Data: map[string][]byte{}}
	w.Brought = map[int32]Disk{}
	for ordinal := range replicas {
		d := w.NewDisk()
		w.Brought[ordinal] = *d
		for role, key := range map[string]keys.PrivateKey{"account": d.AccountKey, "consensus": d.Consensus, "vrf": d.Vrf, "node": d.Peer} {
			secret.Data[fmt.Sprintf("%d.%s.pem", ordinal, role)] = keys.MarshalPrivatePEM(key)
		}
	}
	w.Must(w.API.Create(w.T.Context(), secret))
}

// BroughtKeys is a cluster with keysSecretRef, in which validator 2 can stop with DoubleIdentity.
type BroughtKeys struct {
	*Cluster
	R                *controllers.Reconciler
	StoppedValidator bool
}

func NewBroughtKeys(t *testing.T) *BroughtKeys {
	t.Helper()
	w := &BroughtKeys{Cluster: New(t, `{validators: {keysSecretRef: {name: keys}}}`)}
	w.RestartOperator()
	w.UntilReady(w.R)
	w.RunFor(w.R, 1, time.Second)
	return w
}

func (w *BroughtKeys) RestartOperator() {
	w.R = w.Operator()
	w.R.Nodes = w
}

func (w *BroughtKeys) Node(ctx context.Context, host string) (chainclient.Node, error) {
	n, err := w.Cluster.Node(ctx, host)
	if w.StoppedValidator && n.Ordinal == 2 {
		n.State, n.Reason = api.StateStopped, api.ReasonDoubleIdentity
	}
	return n, err
}

// LoseVolume resets the pod, whose successor runs on another machine. If confirmed, the kubelet has ended the old one.
func (w *BroughtKeys) LoseVolume(confirmed bool) {
	claim, pod := w.ClaimAt(2), &w.Pods()[2]
	kept := w.Disks[claim.Name]
	w.Must(w.API.Delete(w.T.Context(), claim))
	w.Must(w.API.Delete(w.T.Context(), pod))

	pod.Status.Phase = corev1.PodFailed
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: desired.NodeContainer}}
	if confirmed {
		pod.Status.ContainerStatuses[0].State.Terminated = &corev1.ContainerStateTerminated{}
	}
	w.R.PodDeleted(pod)

	w.Kubernetes()
	w.Disks[claim.Name] = kept
	w.StoppedValidator = true
	pod = &w.Pods()[2]
	pod.Spec.NodeName = "machine-9"
	w.Must(w.API.Update(w.T.Context(), pod))
}

func (w *BroughtKeys) Permission() string {
	live := &corev1.ConfigMap{}
	w.Get(desired.LiveName(Name), live)
	return live.Data[desired.ResumeAboveKey]
}
