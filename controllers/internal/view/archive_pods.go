package view

import (
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/archivepods"
)

// FirstHeight is the height from which the pod of an ordinal has every block; 0 if that is unknown. While the pod is
// down, it is the one in the status.
func (cl *Cluster) FirstHeight(ordinal int32) int64 {
	v := cl.Pod(ordinal)
	switch {
	case v == nil || v.Node == nil || cl.MayBeStranger(v):
		return cl.Recorded(ordinal).FirstHeight
	case v.JoinsBySnapshot():
		return 0
	case !v.HasChain():
		return cl.Recorded(ordinal).FirstHeight
	case v.Node.Height == 0:
		return 0
	}
	return int64(max(1, v.Node.FirstHeight)) // nodes that cannot prune report none
}

// ArchivePods is the input of package archivepods.
func (cl *Cluster) ArchivePods() *archivepods.Network {
	n := cl.Network
	a := &archivepods.Network{Archives: n.Spec.Storage.Archives}
	a.KeepsAll = cl.Genesis != nil && desired.KeepBlocks(n) == 0
	if backup := n.Status.Backup; backup != nil && n.Spec.Backup != nil {
		a.BackupFirst, a.BackupLast = backup.FirstHeight, backup.Height
	}

	for ordinal := range max(n.Status.Replicas, desired.Replicas(n)) {
		pod := archivepods.Pod{Name: desired.PodName(n.Name, ordinal), Ordinal: ordinal, First: cl.FirstHeight(ordinal)}
		a.Pods = append(a.Pods, pod)
	}
	return a
}
