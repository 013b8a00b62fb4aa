package controllers

import (
	"context"
	"fmt"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// syncMetadata edits the metadata of an object that is not applied as a whole, and adds spec.metadata. It removes the
// network from the owners, unless edit adds it again: for a reference with the UID of a deleted one, the garbage
// collector would delete the object.
func (r *Reconciler) syncMetadata(
	ctx context.Context, n *v1alpha1.PoSNetwork, o client.Object, edit func(*metav1.ObjectMeta),
) error {
	next := o.DeepCopyObject().(client.Object)
	m := metav1.ObjectMeta{
		Labels:          next.GetLabels(),
		Annotations:     next.GetAnnotations(),
		OwnerReferences: withoutOwner(next.GetOwnerReferences(), v1alpha1.Kind, n.Name),
	}
	edit(&m)
	desired.InheritMetadata(n, &m)
	next.SetLabels(m.Labels)
	next.SetAnnotations(m.Annotations)
	next.SetOwnerReferences(m.OwnerReferences)
	return r.patchIfChanged(ctx, o, next)
}

// podAnnotations identify what the nodes can read from their volumes. The kubelet refreshes a volume about once a
// minute, and at once when its pod changes.
type podAnnotations struct {
	genesisHash  string                   // empty while no genesis is stored
	trustedBlock desired.TrustedBlock     // zero if none is offered
	upgrade      string                   // empty if none is scheduled
	recovery     *v1alpha1.RecoveryStatus // nil if the pods get no recovery record
	peering      string                   // a hash; empty without other owners
	guests       []string                 // the peer ids that the nodes list
	resumeAbove  map[int32]uint64         // the permissions of stopped validators, by ordinal
	backup       string                   // a hash of its location; empty without one
	tls          string                   // a hash of what pods with a certificate serve
}

// addTo annotates a pod if its node has something new to read.
func (a podAnnotations) addTo(m *metav1.ObjectMeta, v *podView) {
	if a.genesisHash != "" && v.inState(api.StateAwaitingGenesis) {
		metav1.SetMetaDataAnnotation(m, desired.GenesisHashAnnotation, a.genesisHash)
	}
	if a.trustedBlock.Height > 0 && v.joinsBySnapshot() {
		metav1.SetMetaDataAnnotation(m, desired.TrustedBlockAnnotation, a.trustedBlock.String())
	}
	if above, permitted := a.resumeAbove[v.ordinal]; permitted {
		metav1.SetMetaDataAnnotation(m, desired.ResumeAboveAnnotation, strconv.FormatUint(above, 10))
	}
	if a.upgrade != "" {
		metav1.SetMetaDataAnnotation(m, desired.UpgradeAnnotation, a.upgrade)
	}
	if a.recovery != nil {
		metav1.SetMetaDataAnnotation(m, desired.RecoveryAnnotation, a.recovery.Fingerprint)
	} else {
		delete(m.Annotations, desired.RecoveryAnnotation)
	}
	if a.backup != m.Annotations[desired.BackupAnnotation] {
		metav1.SetMetaDataAnnotation(m, desired.BackupAnnotation, a.backup)
	}
	if desired.ServesTLS(&v.pod.Spec) {
		metav1.SetMetaDataAnnotation(m, desired.TLSAnnotation, a.tls)
	}
	if a.peering != m.Annotations[desired.PeeringAnnotation] {
		metav1.SetMetaDataAnnotation(m, desired.PeeringAnnotation, a.peering)
	}
	if access := accessHash(v, a.guests); access != m.Annotations[desired.AccessAnnotation] {
		metav1.SetMetaDataAnnotation(m, desired.AccessAnnotation, access)
	}
}

// accessHash changes with the guests and, in a private pod, with the Secret of the tokens; empty if there are neither.
func accessHash(v *podView, guests []string) string {
	private := desired.IsPrivate(&v.pod.Spec)
	if !private && len(guests) == 0 {
		return ""
	}

	text := fmt.Append(nil, guests)
	if private {
		text = append(text, v.token.version...)
	}
	return chain.Sum(text).Short()
}

// syncPodMetadata adds the operator's annotations, spec.metadata and missing Datadog annotations to the pods.
func (r *Reconciler) syncPodMetadata(
	ctx context.Context, n *v1alpha1.PoSNetwork, pods []*podView, annotations podAnnotations,
) error {
	for _, v := range pods {
		if !v.pod.DeletionTimestamp.IsZero() {
			continue
		}
		next := v.pod.DeepCopy()
		annotations.addTo(&next.ObjectMeta, v)
		desired.InheritMetadata(n, &next.ObjectMeta)
		desired.MonitorWhileUnready(n, &next.ObjectMeta)
		if equality.Semantic.DeepEqual(v.pod.ObjectMeta, next.ObjectMeta) {
			continue
		}
		if err := r.patchPod(ctx, v.pod, next); err != nil {
			return err
		}
	}
	return nil
}

// patchPod uses no optimistic locking: the kubelet often writes to a starting pod, and the patch has only our own keys.
func (r *Reconciler) patchPod(ctx context.Context, old, next *corev1.Pod) error {
	err := r.writer("patch", next).Patch(ctx, next, client.MergeFrom(old), client.FieldOwner(FieldOwner))
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("annotate pod %s: %w", old.Name, err)
	}
	return nil
}
