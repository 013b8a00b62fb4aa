package view

import (
	"slices"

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

// WithholdsPruning reports whether nodes must keep all blocks, although there is a backup. On a disk that is nearly full,
// a node of release 0.10.0 removes blocks that the backup lacks, so it may prune only while the backup is current. The
// writer of that release also leaves out the blocks before a late start.
func (cl *Cluster) WithholdsPruning() bool {
	if cl.Network.Spec.Backup == nil || (cl.BackupIsCurrent() && !cl.hasBlocksBeforeBackup()) {
		return false
	}

	// A node that does not answer, or has yet to start, is like those with its image.
	var patient []string
	for _, v := range cl.Pods {
		if v.Node != nil && v.Node.Disk != nil && v.Node.Disk.PrunableBytes != nil {
			patient = append(patient, desired.ImageOf(&v.Pod.Spec))
		}
	}
	mayOverrun := func(v *Pod) bool { return !slices.Contains(patient, desired.ImageOf(&v.Pod.Spec)) }
	return slices.ContainsFunc(cl.Pods, mayOverrun) || !slices.Contains(patient, cl.TemplateImage())
}

// hasBlocksBeforeBackup reports whether the backup has begun late, and a node has or may have earlier blocks.
func (cl *Cluster) hasBlocksBeforeBackup() bool {
	backup := cl.Network.Status.Backup
	if backup == nil || backup.FirstHeight <= 1 {
		return false
	}
	return slices.ContainsFunc(cl.Pods, func(v *Pod) bool { return v.Node == nil || v.Node.FirstHeight < uint64(backup.FirstHeight) })
}
