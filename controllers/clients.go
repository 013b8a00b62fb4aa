package controllers

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/clients"
)

// syncClients runs after any failure of an earlier step, so that no other problem delays a revocation. It reports its
// own problems in ClientsReady.
func (r *Reconciler) syncClients(ctx context.Context, o *observation, d *decision) clients.Result {
	n := o.net
	if !clients.InUse(n, o.live) {
		return clients.Result{}
	}

	result := clients.Sync(ctx, clientObjects{networkObjects{r, n}}, r.clientsInput(o, d))
	for _, e := range result.Events {
		// Without the related object, the events of two clients would be merged into one.
		secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: n.Namespace, Name: clients.SecretName(n.Name, e.Client)}}
		r.Events.Eventf(n, secret, corev1.EventTypeNormal, e.Reason, "SyncClients", "%s", e.Message)
	}
	return result
}

func (r *Reconciler) clientsInput(o *observation, d *decision) clients.Input {
	in := clients.Input{Network: o.net, Now: r.Now()}
	for _, v := range o.pods {
		pod := clients.Pod{Pod: v.pod, Ready: v.ready()}
		if v.node != nil {
			pod.Answers, pod.ClientsHash = true, v.node.ClientsHash
		}
		in.Pods = append(in.Pods, pod)
	}
	if decided := d.workload.input.Network != nil; !decided {
		return in
	}

	in.Open = desired.DeclaredTokenSecret(d.workload.input) == ""
	in.Stopped = d.stopped && len(o.pods) == 0
	endpoint, known := apiEndpoint(o)
	if genesis := o.knownGenesisHash(); known && genesis != "" {
		in.Connection = &clients.Connection{Endpoint: endpoint, GenesisHash: genesis}
	}
	return in
}

func (r *Reconciler) fillClients(n *v1alpha1.PoSNetwork, result clients.Result, next *v1alpha1.PoSNetworkStatus) {
	next.Clients = result.Status
	if result.Condition == nil {
		apimeta.RemoveStatusCondition(&next.Conditions, v1alpha1.ConditionClientsReady)
		return
	}
	setCondition(next, n.Namespace, *result.Condition, r.Now())
}

// emitClients emits an event when ClientsReady gets a reason on which the owner should act.
func (r *Reconciler) emitClients(n *v1alpha1.PoSNetwork, old, next []metav1.Condition) {
	was := apimeta.FindStatusCondition(old, v1alpha1.ConditionClientsReady)
	is := apimeta.FindStatusCondition(next, v1alpha1.ConditionClientsReady)
	if is == nil || was != nil && was.Reason == is.Reason {
		return
	}

	switch is.Reason {
	case v1alpha1.ReasonTokensNotRequired, v1alpha1.ReasonImageTooOld, v1alpha1.ReasonPaused, v1alpha1.ReasonConflict,
		v1alpha1.ReasonObjectRefused:
		r.Events.Eventf(n, nil, corev1.EventTypeWarning, is.Reason, "SyncClients", "%s", is.Message)
	}
}

// soonerForClients shortens the delay until the next reconcile if the clients need one sooner.
func soonerForClients(delay time.Duration, result clients.Result) time.Duration {
	if result.Again == 0 {
		return delay
	}
	return min(delay, result.Again)
}

// clientObjects implements [clients.Cluster].
type clientObjects struct{ networkObjects }

func (c clientObjects) Owns(o client.Object) bool { return owns(c.net, o) && !managedElsewhere(o) }

func (c clientObjects) Delete(ctx context.Context, o client.Object) error {
	unchanged := client.Preconditions{UID: new(o.GetUID()), ResourceVersion: new(o.GetResourceVersion())}
	err := c.r.writer("delete", o).Delete(ctx, o, unchanged)
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("delete %s: %w", objectName(o), err)
	}
	return nil
}

func (c clientObjects) PatchPod(ctx context.Context, old, next *corev1.Pod) error {
	return c.r.patchPod(ctx, old, next)
}
