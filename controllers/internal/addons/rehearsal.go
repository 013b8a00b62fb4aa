package addons

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/backup"
	"github.com/posnet/posnet/controllers/internal/deliveries"
)

// OfRehearsal says why a rehearsal has no backup, export or webhook. declared is the spec as its owner has written it.
func (r CompanionResults) OfRehearsal(declared *v1alpha1.PoSNetworkSpec) CompanionResults {
	condition := func(kind, message string) metav1.Condition {
		return metav1.Condition{Type: kind, Status: metav1.ConditionFalse, Reason: v1alpha1.ReasonRehearsal, Message: message}
	}

	r.Backup = &backup.Result{Condition: condition(v1alpha1.ConditionBackedUp, "a rehearsal writes to no archive")}
	r.Deliveries = &deliveries.Result{}
	if len(declared.Exports)+len(declared.Webhooks) > 0 {
		r.Deliveries.Condition = new(condition(v1alpha1.ConditionBooksCurrent, "a rehearsal writes to no database or receiver"))
	}
	return r
}
