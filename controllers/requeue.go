package controllers

import (
	"time"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/clients"
	"github.com/posnet/posnet/controllers/internal/view"
)

// soonerForClients shortens the delay until the next reconcile if the clients need one sooner.
func soonerForClients(delay time.Duration, result clients.Result) time.Duration {
	if result.Again == 0 {
		return delay
	}
	return min(delay, result.Again)
}

// invitationInterval is how often an invitation is read at least. It has no label of the operator, so no watch reports
// its changes.
const invitationInterval = 5 * time.Second

// conflictRetryDelay is how soon a reconcile is repeated after a conflict with another writer.
const conflictRetryDelay = 100 * time.Millisecond

// requeueAfter is when to reconcile again without a watch event. Nodes do not push changes of the chain, so they are
// polled: often while a network is starting, recovering or replacing pods, and rarely at rest or when only its owner
// can continue.
func (r *Reconciler) requeueAfter(o *view.Observation, replicas int32, status *v1alpha1.PoSNetworkStatus) time.Duration {
	now := r.Now()
	turnedWithin := func(kind string, to metav1.ConditionStatus, period time.Duration) bool {
		c := apimeta.FindStatusCondition(status.Conditions, kind)
		return c != nil && c.Status == to && now.Sub(c.LastTransitionTime.Time) < period
	}

	delay := max(time.Second, r.Config.PollInterval)
	switch {
	case turnedWithin(v1alpha1.ConditionReady, metav1.ConditionFalse, time.Minute) && o.Pods.AllRunning(replicas):
		delay = 250 * time.Millisecond
	case turnedWithin(v1alpha1.ConditionReconciling, metav1.ConditionTrue, 10*time.Minute):
		delay = time.Second
	case turnedWithin(v1alpha1.ConditionReady, metav1.ConditionFalse, 10*time.Minute):
		delay = min(delay, 2*time.Second)
	}
	if turnedWithin(v1alpha1.ConditionGenesisReady, metav1.ConditionTrue, time.Minute) {
		delay = min(delay, time.Second) // nothing prevents a second chain until the first block is seen
	}
	companionStarts := turnedWithin(v1alpha1.ConditionBackedUp, metav1.ConditionUnknown, time.Minute) ||
		turnedWithin(v1alpha1.ConditionBooksCurrent, metav1.ConditionUnknown, time.Minute)
	if companionStarts {
		delay = min(delay, 2*time.Second)
	}
	if o.Network.Spec.Join != nil || o.Recovery.Pending || len(o.Recovery.Refusals) > 0 {
		delay = min(delay, invitationInterval)
	}

	mayHaltSoon := o.Chain != nil && !o.Chain.Halted && !o.Chain.DueSince.IsZero()
	if mayHaltSoon {
		delay = min(delay, max(time.Second, o.Chain.DueSince.Add(view.HaltedAfter).Sub(now)))
	}
	return delay
}
