package view

import (
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
)

// BackupIsCurrent reports whether the last status says that the backup has the recent blocks.
func (cl *Cluster) BackupIsCurrent() bool {
	c := apimeta.FindStatusCondition(cl.Network.Status.Conditions, v1alpha1.ConditionBackedUp)
	return c != nil && (c.Status == metav1.ConditionTrue || c.Reason == v1alpha1.ReasonRecordsMissing)
}

// FirstHeights has [Cluster.FirstHeight] for each pod, and 0 for one that does not answer: the status is not written for
// further pruning, so it may name blocks that are gone.
func (cl *Cluster) FirstHeights() []int64 {
	heights := make([]int64, max(cl.Network.Status.Replicas, desired.Replicas(cl.Network)))
	for ordinal := range int32(len(heights)) {
		if v := cl.Pod(ordinal); v != nil && v.Node != nil && v.HasChain() && !cl.MayBeStranger(v) {
			heights[ordinal] = cl.FirstHeight(ordinal)
		}
	}
	return heights
}
