package controllers

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/policy"
)

const (
	// growTimeout is how long a volume may take to grow before the next one is started and the reason is looked up.
	growTimeout = time.Minute
	// growRetryInterval is when a refused growth is retried. A new size in the spec is tried at once.
	growRetryInterval = 5 * time.Minute
)

// dropEmptyClaims deletes claims without a volume that were created for an earlier PoSNetwork of this name, or for a spec that has been corrected
// since then: they may ask for a storage class that does not exist. Claims that wait for their data are kept: those of snapshots, and those with a selector,
// such as Velero's while it restores a volume.
func (p *pass) dropEmptyClaims(ctx context.Context) error {
	want := desired.Claim(p.o.net, 0, desired.VolumeSize(p.o.net))
	next := *p.o
	next.claims = nil
	for _, c := range p.o.claims {
		waits := c.Spec.VolumeName != "" || c.Spec.Selector != nil || c.Spec.DataSource != nil || c.Spec.DataSourceRef != nil
		never := c.Status.Phase == corev1.ClaimPending && !waits
		created, known := c.Annotations[desired.StorageAnnotation]
		outdated := c.CreationTimestamp.Before(&p.o.net.CreationTimestamp) || otherStorage(want, c) ||
			known && created != want.Annotations[desired.StorageAnnotation]
		if !never || !c.DeletionTimestamp.IsZero() || !outdated {
			next.claims = append(next.claims, c)
			continue
		}
		err := p.r.writes("delete", c).Delete(ctx, c, client.Preconditions{UID: &c.UID, ResourceVersion: &c.ResourceVersion})
		if client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("delete the volume claim %s, which never had a volume: %w", c.Name, err)
		}
	}
	p.o = &next
	return nil
}

// otherStorage reports whether a claim asks for another storage class or access mode than the declared one.
func otherStorage(want, c *corev1.PersistentVolumeClaim) bool {
	class := want.Spec.StorageClassName
	return class != nil && (c.Spec.StorageClassName == nil || *class != *c.Spec.StorageClassName) || !slices.Equal(want.Spec.AccessModes, c.Spec.AccessModes)
}

// ensureClaims creates missing volume claims before the StatefulSet controller does: its template has the size, the storage class and the
// metadata with which the network was created.
func (r *Reconciler) ensureClaims(ctx context.Context, o *observation, d *decision, found *problems) error {
	err := r.syncClaims(ctx, o)
	for ordinal := int32(0); err == nil && !d.stopped && ordinal < d.scale.Replicas; ordinal++ { // while stopped, a person may restore volumes
		// A pod on a machine has a volume, even if its claim was deleted by force: a person may still restore that.
		placed := slices.ContainsFunc(o.pods, func(v *podView) bool { return v.ordinal == ordinal && v.pod.Spec.NodeName != "" })
		if o.claim(ordinal) == nil && !placed {
			err = r.createClaim(ctx, o.net, desired.Claim(o.net, ordinal, volumeSize(o, d)))
		}
	}
	if o.genesis != nil && (apierrors.IsForbidden(err) || apierrors.IsInvalid(err)) {
		found.add(v1alpha1.ReasonObjectRefused, "the API server refuses a request, so spec.storage is not in effect for each volume claim: %v", err)
		return nil // a running chain needs the next steps
	}
	return err
}

func (r *Reconciler) createClaim(ctx context.Context, n *v1alpha1.PoSNetwork, c *corev1.PersistentVolumeClaim) error {
	err := r.writes("create", c).Create(ctx, c, client.FieldOwner(FieldOwner))
	if apierrors.IsForbidden(err) { // a quota refuses a claim that exists too, and the cache may not have it yet
		if found, _ := read(ctx, r.Reader, n, c.Name, &corev1.PersistentVolumeClaim{}); found {
			return nil
		}
	}
	if client.IgnoreAlreadyExists(err) != nil {
		return fmt.Errorf("create volume claim %s: %w", c.Name, err)
	}
	return nil
}

// volumeSize is what each claim has to ask for.
func volumeSize(o *observation, d *decision) resource.Quantity {
	size := desired.VolumeSize(o.net)
	if size.Value() < d.volumes.Grow {
		size = *resource.NewQuantity(d.volumes.Grow, resource.BinarySI)
	}
	return size
}

// largestDeclared is the size up to which the spec lets volumes grow, in bytes.
func largestDeclared(n *v1alpha1.PoSNetwork) int64 {
	size := desired.VolumeSize(n)
	return max(size.Value(), cmp.Or(n.Spec.Storage.MaxSize, &size).Value())
}

// storageDiffers is what the spec declares and existing volumes cannot have, such as a smaller size; empty: nothing.
func (o *observation) storageDiffers() string {
	want := desired.Claim(o.net, 0, desired.VolumeSize(o.net))
	var differ []string
	for ordinal := range desired.Replicas(o.net) {
		c := o.claim(ordinal)
		if !bound(c) {
			continue
		}
		if asked := c.Spec.Resources.Requests[corev1.ResourceStorage]; asked.Value() > largestDeclared(o.net) {
			differ = append(differ, fmt.Sprintf("%s asks for %s", c.Name, asked.String()))
		}
		if otherStorage(want, c) {
			differ = append(differ, c.Name+" has another storage class or access mode")
		}
	}
	return policy.FirstOf(differ, 3, ", ", "%s: volumes neither shrink nor change their class, so that part of spec.storage is ignored for them; declare what they have")
}

func (r *Reconciler) decideVolumes(o *observation, replicas int32) policy.VolumeDecision {
	size := desired.VolumeSize(o.net)
	f := policy.VolumeFacts{Size: size.Value(), MaxSize: cmp.Or(o.net.Spec.Storage.MaxSize, &resource.Quantity{}).Value()}
	for _, c := range o.claims {
		if ordinal, _ := desired.ClaimOrdinal(o.net.Name, c.Name); ordinal < replicas && bound(c) {
			asked := c.Spec.Resources.Requests[corev1.ResourceStorage]
			f.Asked = append(f.Asked, asked.Value())
		}
	}
	m := r.memoryOf(o.net)
	for _, v := range o.pods {
		if v.node == nil || v.node.Disk == nil || v.ordinal >= replicas {
			continue
		}
		disk := policy.Disk{Ordinal: v.ordinal, Used: int64(v.node.Disk.UsedBytes), Size: int64(v.node.Disk.SizeBytes), FullIn: -1, Reported: slices.Contains(m.nearlyFull, v.ordinal)}
		if in := v.node.Disk.FullInSeconds; in != nil && v.node.State != policy.StateCatchingUp {
			disk.FullIn = int64(*in)
		}
		f.Disks = append(f.Disks, disk)
	}
	d := policy.Volumes(f)
	m.nearlyFull = d.NearlyFull
	return d
}

// growVolumes enlarges the volumes one after the other, so that a storage problem affects only one validator. Pods need not run
// for it.
func (p *pass) growVolumes(ctx context.Context) error {
	want := volumeSize(p.o, p.d)
	for _, c := range p.o.claims {
		ordinal, _ := desired.ClaimOrdinal(p.o.net.Name, c.Name)
		if ordinal >= p.d.scale.Replicas || !bound(c) || !c.DeletionTimestamp.IsZero() {
			continue
		}
		asked := c.Spec.Resources.Requests[corev1.ResourceStorage]
		if asked.Cmp(want) < 0 {
			return p.r.growVolume(ctx, p.o.net, c, want, p.found)
		}
		if has, known := c.Status.Capacity[corev1.ResourceStorage]; !known || has.Cmp(asked) >= 0 || grownUnmounted(c) || asked.Value() > largestDeclared(p.o.net) {
			continue // it is as large as it has to be
		}
		growing, now := p.r.memoryOf(p.o.net).growing, p.r.Now()
		if growing[c.Name].IsZero() {
			growing[c.Name] = now
		}
		if now.Sub(growing[c.Name]) < growTimeout {
			return nil
		}
		why, _, err := p.r.lastWarning(ctx, p.o.net.Namespace, c.UID, "")
		if err != nil {
			return err
		}
		p.found.add(v1alpha1.ReasonVolumeCannotGrow, "volume claim %s is to grow to %s and does not: %s",
			c.Name, asked.String(), cmp.Or(why, "its storage reports no reason"))
	}
	return nil
}

// grownUnmounted reports whether only the file system is left to grow, which happens when the pod mounts it.
func grownUnmounted(c *corev1.PersistentVolumeClaim) bool {
	return slices.ContainsFunc(c.Status.Conditions, func(one corev1.PersistentVolumeClaimCondition) bool {
		return one.Type == corev1.PersistentVolumeClaimFileSystemResizePending && one.Status == corev1.ConditionTrue
	})
}

// growVolume requests a larger volume, unless that was refused recently.
func (r *Reconciler) growVolume(ctx context.Context, n *v1alpha1.PoSNetwork, c *corev1.PersistentVolumeClaim, want resource.Quantity, found *problems) error {
	m, now := r.memoryOf(n), r.Now()
	if m.refusedSize != want.String() || now.Sub(m.refusedAt) >= growRetryInterval {
		next := c.DeepCopy()
		next.Spec.Resources.Requests = corev1.ResourceList{corev1.ResourceStorage: want}
		delete(m.growing, c.Name)
		err := r.writes("patch", next).Patch(ctx, next, client.MergeFrom(c), client.FieldOwner(FieldOwner))
		if err == nil {
			return nil
		}
		if !apierrors.IsForbidden(err) && !apierrors.IsInvalid(err) {
			return fmt.Errorf("enlarge volume claim %s: %w", c.Name, err)
		}
		m.refusedSize, m.refusedAt, m.refusal = want.String(), now, err.Error()
	}
	found.add(v1alpha1.ReasonVolumeCannotGrow, "volume claim %s cannot grow to %s: %s", c.Name, want.String(), m.refusal)
	return nil
}
