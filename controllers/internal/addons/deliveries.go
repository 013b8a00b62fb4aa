package addons

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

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
		secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: in.Network.Namespace, Name: name}}
		s.Objects.Eventf(secret, corev1.EventTypeNormal, "SecretCreated", "Deliver",
			"Secret %s has a new secret that signs webhooks: give it to the receiver", name)
	}
	return &result
}
