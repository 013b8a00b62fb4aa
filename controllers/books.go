package controllers

import (
	"context"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/companion"
	"github.com/posnet/posnet/controllers/internal/deliveries"
)

// booksInput is what package books needs.
func (r *Reconciler) booksInput(o *observation, d *decision) deliveries.Input {
	status, now := &o.net.Status, r.Now()
	in := deliveries.Input{
		Network:   o.net,
		Genesis:   o.knownGenesisHash(),
		Restoring: o.restore.Active,
		Stopped:   d.stopped && len(o.pods) == 0,
		Paid:      o.newTransactions,
		Now:       now,
	}
	if o.chain != nil {
		in.Height = int64(o.chain.status.Height)
		in.HeightDue = in.Height > status.Height && status.HeightTime != nil && now.Sub(status.HeightTime.Time) >= HeightInterval
	}
	for ordinal := range d.scale.Replicas {
		if first := firstHeight(o, ordinal); first > 0 && (in.FirstHeight == 0 || first < in.FirstHeight) {
			in.FirstHeight = first
		}
	}
	return in
}

// syncBooks runs the exports and the webhooks.
func (r *Reconciler) syncBooks(ctx context.Context, o *observation, d *decision, companions *companion.Runner) *deliveries.Result {
	cluster := deliveries.Cluster{Companions: companions, Objects: networkObjects{r, o.net}, Pods: r.Nodes}
	result := r.memoryOf(o.net).books.Sync(ctx, r.booksInput(o, d), cluster)
	for _, name := range result.NewSecrets {
		secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: o.net.Namespace, Name: name}}
		r.Events.Eventf(o.net, secret, corev1.EventTypeNormal, "SecretCreated", "Deliver",
			"Secret %s has a new secret that signs webhooks: give it to the receiver", name)
	}
	return &result
}

// fillBooks takes a nil result if the reconcile has ended before it looked at the exports and webhooks.
func (r *Reconciler) fillBooks(o *observation, d *decision, result *deliveries.Result, next *v1alpha1.PoSNetworkStatus) {
	if result == nil {
		result = new(r.memoryOf(o.net).books.Unchecked(r.booksInput(o, d)))
	}

	next.Exports, next.Webhooks = result.Exports, result.Webhooks
	for _, list := range [][]v1alpha1.DeliveryStatus{next.Exports, next.Webhooks} {
		for i := range list {
			list[i].Message = truncate(withNamespace(list[i].Message, o.net.Namespace), 1024)
		}
	}
	if result.Condition == nil {
		apimeta.RemoveStatusCondition(&next.Conditions, v1alpha1.ConditionBooksCurrent)
		return
	}
	setCondition(next, o.net.Namespace, *result.Condition, r.Now())
}

// emitBooks emits an event when an export or a webhook becomes current, falls behind, fails, or fails at another entry.
func (r *Reconciler) emitBooks(n *v1alpha1.PoSNetwork, next *v1alpha1.PoSNetworkStatus) {
	emit := func(kind string, old, next []v1alpha1.DeliveryStatus) {
		for _, is := range next {
			unchanged := slices.ContainsFunc(old, func(was v1alpha1.DeliveryStatus) bool {
				return was.Name == is.Name && was.State == is.State && was.Entry == is.Entry
			})

			// Without the related object, the events of two entries would be merged into one.
			name := companion.ObjectName(n.Name, kind+"-"+is.Name)
			related := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: n.Namespace, Name: name}}
			switch {
			case unchanged:
			case is.State == v1alpha1.DeliveryCurrent:
				r.Events.Eventf(n, related, corev1.EventTypeNormal, is.State, "Deliver", "%s %s has the recent entries", kind, is.Name)
			case is.State == v1alpha1.DeliveryBehind || is.State == v1alpha1.DeliveryFailing:
				message := truncate(kind+" "+is.Name+": "+is.Message, 1024)
				r.Events.Eventf(n, related, corev1.EventTypeWarning, is.State, "Deliver", "%s", message)
			}
		}
	}
	emit("export", n.Status.Exports, next.Exports)
	emit("webhook", n.Status.Webhooks, next.Webhooks)
}
