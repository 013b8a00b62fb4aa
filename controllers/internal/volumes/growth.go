package volumes

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/controllers/policy"
)

const (
	// GrowTimeout is how long a volume may take to grow before the next one is started and the reason is looked up.
	GrowTimeout = time.Minute
	// GrowRetryInterval is when a refused growth is retried. A new size in the spec is tried at once.
	GrowRetryInterval = time.Minute
)

// ClaimSize is what each claim has to ask for.
func ClaimSize(n *v1alpha1.PoSNetwork, volumes policy.VolumeDecision) resource.Quantity {
	size := desired.VolumeSize(n)
	if size.Value() < volumes.Grow {
		size = *resource.NewQuantity(volumes.Grow, resource.BinarySI)
	}
	return size
}

// largestDeclared is the size up to which the spec lets volumes grow, in bytes.
func largestDeclared(n *v1alpha1.PoSNetwork) int64 {
	size := desired.VolumeSize(n)
	return max(size.Value(), cmp.Or(n.Spec.Storage.MaxSize, &size).Value())
}

// StorageDiffers is what the spec declares and existing volumes cannot have, such as a smaller size; empty: nothing.
func (in *Input) StorageDiffers() string {
	want := desired.Claim(in.Network, 0, desired.VolumeSize(in.Network))
	var differ []string
	for ordinal := range desired.Replicas(in.Network) {
		c := in.Claim(ordinal)
		if !view.Bound(c) || in.IsUserClaim(c) { // the user has chosen its disk on purpose
			continue
		}
		if asked := c.Spec.Resources.Requests[corev1.ResourceStorage]; asked.Value() > largestDeclared(in.Network) {
			differ = append(differ, fmt.Sprintf("%s asks for %s", c.Name, asked.String()))
		}
		if otherStorage(want, c) {
			differ = append(differ, fmt.Sprintf("%s has another storage class or access mode (%q, %v)",
				c.Name, *cmp.Or(c.Spec.StorageClassName, new("")), c.Spec.AccessModes))
		}
	}
	return policy.FirstOf(differ, 3, ", ",
		"%s: volumes neither shrink nor change their class, so that part of spec.storage is ignored for them; "+
			"declare what they have, or "+policy.MoveAdvice)
}

// DecideGrowth decides whether the volumes grow. nearlyFull are the pods that the last decision reported.
func (in *Input) DecideGrowth(replicas int32, nearlyFull []int32) policy.VolumeDecision {
	size := desired.VolumeSize(in.Network)
	f := policy.VolumeFacts{Size: size.Value(), MaxSize: cmp.Or(in.Network.Spec.Storage.MaxSize, &resource.Quantity{}).Value()}
	for _, c := range in.Claims {
		if ordinal, _ := desired.ClaimOrdinal(in.Network.Name, c.Name); ordinal >= replicas || !view.Bound(c) {
			continue
		}
		asked := c.Spec.Resources.Requests.Storage().Value()
		f.LargestBound = max(f.LargestBound, asked, c.Status.Capacity.Storage().Value())
		if !in.IsUserClaim(c) {
			f.Asked = append(f.Asked, asked)
		}
	}

	for _, v := range in.Pods {
		if v.Node == nil || v.Node.Disk == nil || v.Ordinal >= replicas {
			continue
		}
		disk := in.diskOf(v.Ordinal, v.Node)
		disk.Reported = slices.Contains(nearlyFull, v.Ordinal)
		f.Disks = append(f.Disks, disk)
	}
	return policy.Volumes(f)
}

// Grow enlarges the volumes one after the other, so that a storage problem affects only one validator. Pods need
// not run for it.
func (s *Syncer) Grow(ctx context.Context, in *Input, plan ClaimPlan) (found problem.List, err error) {
	n := in.Network
	for _, c := range in.ManagedClaims() {
		ordinal, _ := desired.ClaimOrdinal(n.Name, c.Name)
		if ordinal >= plan.Replicas || !view.Bound(c) || !c.DeletionTimestamp.IsZero() {
			continue
		}
		asked := c.Spec.Resources.Requests[corev1.ResourceStorage]
		if asked.Cmp(plan.Size) < 0 {
			refused, err := s.growVolume(ctx, c, plan.Size)
			return append(found, refused...), err
		}
		if !stillGrows(c) || asked.Value() > largestDeclared(n) {
			continue // it is as large as it has to be
		}

		if s.Memory.growing == nil {
			s.Memory.growing = map[string]time.Time{}
		}
		growing, now := s.Memory.growing, s.Now()
		if growing[c.Name].IsZero() {
			growing[c.Name] = now
		}
		if now.Sub(growing[c.Name]) < GrowTimeout {
			return found, nil
		}

		why, _, err := s.Objects.LastWarning(ctx, c.UID, kube.AnyReason)
		if err != nil {
			return found, err
		}
		found.Add(v1alpha1.ReasonVolumeCannotGrow, "volume claim %s is to grow to %s and does not: %s",
			c.Name, asked.String(), cmp.Or(why, "its storage reports no reason"))
	}
	return found, nil
}

// stillGrows reports whether a volume is smaller than its claim asks for.
func stillGrows(c *corev1.PersistentVolumeClaim) bool {
	has, known := c.Status.Capacity[corev1.ResourceStorage]
	return known && has.Cmp(c.Spec.Resources.Requests[corev1.ResourceStorage]) < 0 && !grownUnmounted(c)
}

// grownUnmounted reports whether only the file system is left to grow, which happens when the pod mounts it.
func grownUnmounted(c *corev1.PersistentVolumeClaim) bool {
	return slices.ContainsFunc(c.Status.Conditions, func(one corev1.PersistentVolumeClaimCondition) bool {
		return one.Type == corev1.PersistentVolumeClaimFileSystemResizePending && one.Status == corev1.ConditionTrue
	})
}

// growVolume requests a larger volume, unless that was refused recently.
func (s *Syncer) growVolume(
	ctx context.Context, c *corev1.PersistentVolumeClaim, want resource.Quantity,
) (problem.List, error) {
	m, now := s.Memory, s.Now()
	refusedRecently := m.refusedGrowth.size == want.String() && now.Sub(m.refusedGrowth.at) < GrowRetryInterval
	if !refusedRecently {
		next := c.DeepCopy()
		next.Spec.Resources.Requests = corev1.ResourceList{corev1.ResourceStorage: want}
		delete(m.growing, c.Name)

		err := s.Objects.Writer("patch", next).Patch(ctx, next, client.MergeFrom(c), client.FieldOwner(kube.FieldOwner))
		if err == nil {
			return nil, nil
		}
		if !claimRefused(err) {
			return nil, fmt.Errorf("enlarge volume claim %s: %w", c.Name, err)
		}
		m.refusedGrowth = refusedGrowth{size: want.String(), why: err.Error(), at: now}
	}
	return problem.List{problem.New(v1alpha1.ReasonVolumeCannotGrow,
		"volume claim %s cannot grow to %s: %s; allow that, or %s", c.Name, want.String(), m.refusedGrowth.why, policy.MoveAdvice)}, nil
}

// refusedGrowth is a size of volumes that the API server has refused.
type refusedGrowth struct {
	size string
	why  string
	at   time.Time
}
