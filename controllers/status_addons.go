package controllers

import (
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/backup"
	"github.com/posnet/posnet/controllers/internal/clients"
	"github.com/posnet/posnet/controllers/internal/deliveries"
	"github.com/posnet/posnet/controllers/internal/desks"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/internal/view"
)

// fillCertificates sets or removes the condition CertificatesReady.
func (r *Reconciler) fillCertificates(n *v1alpha1.PoSNetwork, tls *view.TLS, next *v1alpha1.PoSNetworkStatus) {
	switch c := tls.Report.Condition; {
	case !tls.Observed:
	case c.Type == "":
		apimeta.RemoveStatusCondition(&next.Conditions, v1alpha1.ConditionCertificatesReady)
	default:
		setCondition(next, n.Namespace, c, r.Now())
	}
}

// fillBackup takes a nil result if the reconcile has ended before it looked at the backup. A known problem then stays,
// but the backup no longer counts as working.
func (r *Reconciler) fillBackup(n *v1alpha1.PoSNetwork, result *backup.Result, next *v1alpha1.PoSNetworkStatus) {
	if result != nil {
		next.Backup = result.Status
		setCondition(next, n.Namespace, result.Condition, r.Now())
		return
	}

	if apimeta.IsStatusConditionTrue(next.Conditions, v1alpha1.ConditionBackedUp) {
		setCondition(next, n.Namespace, metav1.Condition{
			Type:    v1alpha1.ConditionBackedUp,
			Status:  metav1.ConditionUnknown,
			Reason:  v1alpha1.ReasonNotYetKnown,
			Message: "the operator cannot check the backup until the problem in the condition Degraded is solved",
		}, r.Now())
	}
}

func (r *Reconciler) fillDeliveries(n *v1alpha1.PoSNetwork, result *deliveries.Result, next *v1alpha1.PoSNetworkStatus) {
	next.Exports, next.Webhooks = result.Exports, result.Webhooks
	for _, list := range [][]v1alpha1.DeliveryStatus{next.Exports, next.Webhooks} {
		for i := range list {
			list[i].Message = problem.Message(list[i].Message, n.Namespace, problem.MaxMessage)
		}
	}
	if result.Condition == nil {
		apimeta.RemoveStatusCondition(&next.Conditions, v1alpha1.ConditionBooksCurrent)
		return
	}
	setCondition(next, n.Namespace, *result.Condition, r.Now())
}

func (r *Reconciler) fillClients(n *v1alpha1.PoSNetwork, result clients.Result, next *v1alpha1.PoSNetworkStatus) {
	next.Clients = result.Status
	if result.Condition == nil {
		apimeta.RemoveStatusCondition(&next.Conditions, v1alpha1.ConditionClientsReady)
		return
	}
	setCondition(next, n.Namespace, *result.Condition, r.Now())
}

func (r *Reconciler) fillDesks(n *v1alpha1.PoSNetwork, result *desks.Result, next *v1alpha1.PoSNetworkStatus) {
	next.Desks = result.Desks
	for i := range next.Desks {
		next.Desks[i].Message = problem.Message(next.Desks[i].Message, n.Namespace, problem.MaxMessage)
	}
	if result.Condition == nil {
		apimeta.RemoveStatusCondition(&next.Conditions, v1alpha1.ConditionDesksReady)
		return
	}
	setCondition(next, n.Namespace, *result.Condition, r.Now())
}
