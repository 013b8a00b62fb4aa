package addons

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/companion"
	"github.com/posnet/posnet/controllers/internal/deliveries"
	"github.com/posnet/posnet/controllers/internal/view"
)

// deliveriesInput is what package deliveries needs.
func (s *Syncer) deliveriesInput(in *Input, plan Plan) deliveries.Input {
	status, now := &in.Network.Status, s.Now()
	input := deliveries.Input{
		Network:   in.Network,
		Genesis:   in.KnownGenesisHash(),
		Restoring: in.Restore.Active,
		Held:      in.Restore.HoldsDeliveries(),
		Stopped:   plan.Stopped && len(in.Pods) == 0,
		Paid:      in.NewTransactions,
		Now:       now,
	}
	// The time of a genesis is that of the network that has made it.
	created := in.Network.CreationTimestamp.Time
	chainIsOlder := in.Genesis != nil && int64(in.Genesis.Time) < created.UnixMilli()
	if chainIsOlder && (in.Network.Spec.Restore != nil || status.Recovery != nil) {
		input.RestoredAt = created
	}
	if in.Chain != nil {
		input.Height = int64(in.Chain.Status.Height)
		input.Losses = in.Chain.Status.Losses
		heightIsOld := status.HeightTime != nil && now.Sub(status.HeightTime.Time) >= view.HeightInterval
		input.HeightDue = input.Height > status.Height && heightIsOld
	}
	for ordinal := range plan.Replicas {
		if first := in.FirstHeight(ordinal); first > 0 && (input.FirstHeight == 0 || first < input.FirstHeight) {
			input.FirstHeight = first
		}
	}
	return input
}

// syncDeliveries runs the exports and the webhooks.
func (s *Syncer) syncDeliveries(ctx context.Context, in *Input, plan Plan, companions *companion.Runner) *deliveries.Result {
	cluster := deliveries.Cluster{Companions: companions, Objects: s.Objects, Pods: s.Nodes}
	result := s.Memory.deliveries.Sync(ctx, s.deliveriesInput(in, plan), cluster)
	for _, name := range result.NewSecrets {
		s.announceSecret(in, name, "Deliver", "a new secret that signs webhooks: give it to the receiver")
	}
	s.warnOfBacklogs(in, result.Backlogs)
	for _, backlog := range result.Backlogs {
		if err := s.recordBacklog(ctx, in, backlog); err != nil {
			log.FromContext(ctx).Error(err, "failed to record the backlog of a removed webhook", "webhook", backlog.Webhook)
		}
	}
	return &result
}

func (s *Syncer) warnOfBacklogs(in *Input, backlogs []deliveries.Backlog) {
	for _, backlog := range backlogs {
		// Without the related object, the events of two webhooks would be merged into one.
		claim := &corev1.PersistentVolumeClaim{Namespace: in.Network.Namespace, Name: backlog.Claim}
		s.Objects.Eventf(claim, corev1.EventTypeWarning, "WebhookRemoved", "Deliver", "%s", backlog.Message())
	}
}

// backlogAnnotation on the claim of a webhook is the first block that it may not have delivered when it was last removed
// while it was behind. It outlasts the event, and the operator does not read it.
const backlogAnnotation = v1alpha1.Group + "/removed-behind-from"

func (s *Syncer) recordBacklog(ctx context.Context, in *Input, backlog deliveries.Backlog) error {
	claim := &corev1.PersistentVolumeClaim{}
	found, err := s.Objects.Get(ctx, backlog.Claim, claim)
	if err != nil || !found || !companion.IsData(in.Network, claim) || in.Network.Spec.Paused {
		return err
	}
	_, err = s.Objects.StoreRecord(ctx, claim, backlogAnnotation, backlog.From)
	return err
}
