package view

import (
	"slices"

	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
)

// IsTooOld reports whether a node, which may be nil, is known to be older than release 0.11.0, the first that reports
// what it can prune. On a volume that is nearly full, such a node deletes blocks that the backup lacks. Its version does
// not tell, since a build may have any.
func IsTooOld(node *chainclient.Node) bool {
	return node != nil && node.Disk != nil && node.Disk.PrunableBytes == nil
}

// ForbidsPruning reports whether all nodes must keep their blocks, because one of them is or may be too old.
// wasForbidden means that the live settings of a network with a backup let no node prune.
//
// An image is unknown until a node with it has reported its disk. That alone forbids nothing while the backup is current,
// because a rollout may wait for months, and the volumes would fill.
func (cl *Cluster) ForbidsPruning(wasForbidden bool) bool {
	if slices.ContainsFunc(cl.Pods, func(v *Pod) bool { return IsTooOld(v.Node) }) {
		return true
	}
	if cl.Network.Spec.Backup == nil {
		return false
	}

	known := map[string]bool{}
	for _, v := range cl.Pods {
		if v.Node != nil && v.Node.Disk != nil {
			known[desired.ImageOf(&v.Pod.Spec)] = true
		}
	}
	isUnknown := func(v *Pod) bool { return !known[desired.ImageOf(&v.Pod.Spec)] }
	hasUnknownPod := len(cl.Pods) == 0 || slices.ContainsFunc(cl.Pods, isUnknown)

	if cl.BackupIsCurrent() {
		return wasForbidden && hasUnknownPod // the node that was too old may only be silent
	}
	return hasUnknownPod || !known[cl.TemplateImage()] // a node prunes before the operator can ask it
}
