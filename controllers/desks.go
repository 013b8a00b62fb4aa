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
	"github.com/posnet/posnet/controllers/internal/desks"
)

// desksInput is what package desks needs.
func (r *Reconciler) desksInput(o *observation, d *decision) desks.Input {
	return desks.Input{Network: o.net, Genesis: o.knownGenesisHash(), Stopped: d.stopped && len(o.pods) == 0, Now: r.Now()}
}

// syncDesks runs the approval desks.
func (r *Reconciler) syncDesks(ctx context.Context, o *observation, d *decision, companions *companion.Runner) *desks.Result {
	result := desks.Sync(ctx, r.desksInput(o, d), companions, networkObjects{r, o.net})
	for _, name := range result.NewSecrets {
		secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: o.net.Namespace, Name: name}}
		r.Events.Eventf(o.net, secret, corev1.EventTypeNormal, "SecretCreated", "ServeDesk",
			"Secret %s has a new token, with which people log in to the desk", name)
	}
	return &result
}

// fillDesks takes a nil result if the reconcile has ended before it looked at the desks.
func (r *Reconciler) fillDesks(o *observation, d *decision, result *desks.Result, next *v1alpha1.PoSNetworkStatus) {
	if result == nil {
		result = new(desks.Unchecked(r.desksInput(o, d)))
	}

	next.Desks = result.Desks
	for i := range next.Desks {
		next.Desks[i].Message = truncate(withNamespace(next.Desks[i].Message, o.net.Namespace), 1024)
	}
	if result.Condition == nil {
		apimeta.RemoveStatusCondition(&next.Conditions, v1alpha1.ConditionDesksReady)
		return
	}
	setCondition(next, o.net.Namespace, *result.Condition, r.Now())
}

// emitDesks emits an event when a desk begins to serve or to fail.
func (r *Reconciler) emitDesks(n *v1alpha1.PoSNetwork, next *v1alpha1.PoSNetworkStatus) {
	for _, is := range next.Desks {
		unchanged := slices.ContainsFunc(n.Status.Desks, func(was v1alpha1.DeskStatus) bool {
			return was.Name == is.Name && was.State == is.State
		})

		// Without the related object, the events of two desks would be merged into one.
		name := companion.ObjectName(n.Name, desks.Component(is.Name))
		related := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: n.Namespace, Name: name}}
		switch {
		case unchanged:
		case is.State == v1alpha1.DeskServing:
			r.Events.Eventf(n, related, corev1.EventTypeNormal, is.State, "ServeDesk", "desk %s serves at %s", is.Name, is.URL)
		case is.State == v1alpha1.DeskFailing:
			message := truncate("desk "+is.Name+": "+is.Message, 1024)
			r.Events.Eventf(n, related, corev1.EventTypeWarning, is.State, "ServeDesk", "%s", message)
		}
	}
}
