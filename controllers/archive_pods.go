package controllers

import (
	"context"
	"math"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/archivepods"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/httpapi/api"
)

// firstHeight is the height from which the pod of an ordinal has every block; 0 if that is unknown. While the pod is
// down, it is the one in the status.
func firstHeight(o *observation, ordinal int32) int64 {
	v := o.pod(ordinal)
	switch {
	case v == nil || v.node == nil || o.mayBeStranger(v):
		return o.recorded(ordinal).FirstHeight
	case v.joinsBySnapshot():
		return 0
	case !v.hasChain():
		return o.recorded(ordinal).FirstHeight
	case v.node.Height == 0:
		return 0
	}
	return int64(max(1, v.node.FirstHeight)) // nodes that cannot prune report none
}

// archivePods is the input of package archivepods.
func archivePods(o *observation) *archivepods.Network {
	n := o.net
	a := &archivepods.Network{Archives: n.Spec.Storage.Archives}
	a.KeepsAll = o.genesis != nil && desired.KeepBlocks(n, o.prunes()) == 0
	if backup := n.Status.Backup; backup != nil && n.Spec.Backup != nil {
		a.BackupFirst, a.BackupLast = backup.FirstHeight, backup.Height
	}

	for ordinal := range max(n.Status.Replicas, desired.Replicas(n)) {
		pod := archivepods.Pod{Name: desired.PodName(n.Name, ordinal), Ordinal: ordinal, First: firstHeight(o, ordinal)}
		a.Pods = append(a.Pods, pod)
	}
	return a
}

// syncArchiveService applies or removes the Service of the archive pods, and labels the pods to which it leads. It is
// not part of the workload: a Service of that name which belongs to something else must not block the pods.
func (r *Reconciler) syncArchiveService(ctx context.Context, o *observation) (problems, error) {
	a := archivePods(o)
	for _, v := range o.pods {
		if err := r.labelArchivePod(ctx, v, a.Serves(v.ordinal)); err != nil {
			return nil, err
		}
	}

	service := desired.ArchiveService(o.net)
	desired.SetAppProtocol(service, plainHTTP(o))
	if !a.HasService() {
		return nil, r.remove(ctx, o.net, service)
	}
	found, err := r.apply(ctx, o.net, service)
	if class := classify(err); a.Archives == 0 && (class == classBlocked || class == classRefused) {
		return nil, nil // the name is taken or a quota is used up, and the spec has not asked for the Service
	}
	return found, err
}

// labelArchivePod adds or removes the label of the Service. Only a node's own answer adds it: the status may describe
// an earlier volume.
func (r *Reconciler) labelArchivePod(ctx context.Context, v *podView, serves bool) error {
	next := v.pod.DeepCopy()
	switch {
	case !serves:
		delete(next.Labels, desired.ArchiveLabel)
	case v.inState(api.StateRunning):
		metav1.SetMetaDataLabel(&next.ObjectMeta, desired.ArchiveLabel, "true")
	}

	err := r.patchIfChanged(ctx, v.pod, next)
	if apierrors.IsConflict(err) || apierrors.IsNotFound(err) {
		return nil // the next reconcile sees the changed pod
	}
	return err
}

// absentArchivePods are the archive pods with all blocks that do not run now, as sources that are worth a short wait.
func absentArchivePods(o *observation) (sources []policy.Witness) {
	for _, s := range o.net.Status.Validators {
		v := o.pod(s.Ordinal)
		absent := v == nil || !v.inState(api.StateRunning)
		if absent && s.Ordinal < o.net.Spec.Storage.Archives && firstHeight(o, s.Ordinal) == 1 {
			sources = append(sources, policy.Witness{First: 1, Height: math.MaxUint64})
		}
	}
	return sources
}

// ignoreFurtherPruning copies to next the first heights of pods that had pruned before. They can change as often as
// the height, and are written together with it.
func ignoreFurtherPruning(old, next []v1alpha1.ValidatorStatus) {
	for i := range min(len(old), len(next)) {
		if old[i].FirstHeight > 1 && next[i].FirstHeight > 1 {
			next[i].FirstHeight = old[i].FirstHeight
		}
	}
}
