package volumes

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/lists"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/httpapi/api"
)

// diskOf is the disk that the node of a pod reports.
func (in *Input) diskOf(ordinal int32, node *chainclient.Node) policy.Disk {
	reported, claim := node.Disk, in.Claim(ordinal)
	disk := policy.Disk{
		Ordinal: ordinal,
		Used:    int64(reported.UsedBytes),
		Size:    int64(reported.SizeBytes),
		Free:    int64(reported.FreeBytes),
		FullIn:  -1,
		Fixed:   in.IsUserClaim(claim),
	}
	if claim != nil {
		disk.Capacity = claim.Status.Capacity.Storage().Value()
	}
	if seconds := reported.FullInSeconds; seconds != nil && node.State != api.StateCatchingUp {
		disk.FullIn = int64(*seconds)
	}

	if reported.PrunableBytes != nil && reported.StateBytes != nil {
		disk.State = int64(min(*reported.StateBytes, reported.UsedBytes))
		disk.Prunable = int64(min(*reported.PrunableBytes, reported.UsedBytes))
	}
	return disk
}

// roomFacts includes what [Syncer.CheckRoom] has last learned.
func (s *Syncer) roomFacts(in *Input, volumes policy.VolumeDecision) policy.RoomFacts {
	n := in.Network
	return policy.RoomFacts{
		Volumes:         volumes,
		Reported:        apimeta.IsStatusConditionFalse(n.Status.Conditions, v1alpha1.ConditionStorageSufficient),
		Refusal:         s.Memory.triedGrowth.why,
		KeepBlocks:      desired.KeepBlocks(n),
		Archives:        n.Spec.Storage.Archives,
		HasBackup:       n.Spec.Backup != nil,
		BackupIsCurrent: in.BackupIsCurrent(),
		HasPruned:       !slices.ContainsFunc(in.Pods, func(v *view.Pod) bool { return v.Node != nil && v.Node.FirstHeight == 1 }),
	}
}

// Room is whether the volumes have enough space. The zero value means that no node has reported its own.
type Room struct {
	Checked bool
	// Warning names the volumes that fill, and the remedies; it is empty if there are none.
	Warning string
}

// CheckRoom finds the volumes that fill. It changes nothing.
func (s *Syncer) CheckRoom(ctx context.Context, in *Input, volumes policy.VolumeDecision) Room {
	if len(volumes.Facts.Disks) == 0 {
		return Room{}
	}

	crowded := s.roomFacts(in, volumes).Crowded()
	i := slices.IndexFunc(crowded, func(d policy.Disk) bool { return !d.Fixed && view.Bound(in.Claim(d.Ordinal)) })
	switch {
	case i < 0:
		s.Memory.triedGrowth = refusedGrowth{}
	case s.Now().Sub(s.Memory.triedGrowth.at) >= GrowRetryInterval:
		s.tryGrowth(ctx, in.Claim(crowded[i].Ordinal))
	}
	return Room{Checked: true, Warning: s.roomFacts(in, volumes).Warning(in.enlargeYourself)}
}

// tryGrowth asks by a dry run whether a claim could be enlarged. Otherwise a storage class without expansion, or a quota,
// would show only when it is nearly too late. A request that fails leaves the last answer.
func (s *Syncer) tryGrowth(ctx context.Context, c *corev1.PersistentVolumeClaim) {
	larger := c.Spec.Resources.Requests.Storage().DeepCopy()
	larger.Set(larger.Value() + larger.Value()/2)
	next := c.DeepCopy()
	next.Spec.Resources.Requests = corev1.ResourceList{corev1.ResourceStorage: larger}

	switch err := s.Objects.DryRunner(next).Patch(ctx, next, client.MergeFrom(c), client.FieldOwner(kube.FieldOwner)); {
	case err == nil:
		s.Memory.triedGrowth = refusedGrowth{at: s.Now()}
	case claimRefused(err):
		s.Memory.triedGrowth = refusedGrowth{why: err.Error(), at: s.Now()}
	}
}

func (in *Input) enlargeYourself(ordinals []int32) string {
	return "enlarge the claims yourself, because " + in.labelAdvice(ordinals)
}

// DiagnoseDisks reports disks that will be full soon.
func (s *Syncer) DiagnoseDisks(in *Input, volumes policy.VolumeDecision) (found problem.List) {
	soon := in.Pods.Ordinals(func(v *view.Pod) bool {
		return slices.Contains(volumes.NearlyFull, v.Ordinal) && !v.HasReason(api.ReasonDiskFull)
	})
	if len(soon) > 0 {
		found.Add(v1alpha1.ReasonDiskNearlyFull,
			"the disks of %s will be full within a day: %s", policy.Names(soon), s.DiskAdvice(in, volumes))
	}
	return found
}

// DiskAdvice is the remedy for a disk that is full, or soon will be.
func (s *Syncer) DiskAdvice(in *Input, volumes policy.VolumeDecision) string {
	disks := lists.Filter(volumes.Facts.Disks, func(d policy.Disk) bool {
		return in.Pod(d.Ordinal).HasReason(api.ReasonDiskFull) || slices.Contains(volumes.NearlyFull, d.Ordinal)
	})

	// A node that cannot open its database reports no disk.
	for _, v := range in.Pods {
		if v.HasReason(api.ReasonDiskFull) && v.Node.Disk == nil && in.IsUserClaim(in.Claim(v.Ordinal)) {
			disks = append(disks, policy.Disk{Ordinal: v.Ordinal, Fixed: true})
		}
	}
	return s.roomFacts(in, volumes).Advice(disks, in.enlargeYourself)
}
