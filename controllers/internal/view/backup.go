package view

import (
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
)

// BackupIsCurrent reports whether the last status says that the backup has the recent blocks.
func (cl *Cluster) BackupIsCurrent() bool {
	c := apimeta.FindStatusCondition(cl.Network.Status.Conditions, v1alpha1.ConditionBackedUp)
	return c != nil && (c.Status == metav1.ConditionTrue || c.Reason == v1alpha1.ReasonRecordsMissing)
}
