package addons

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/controllers/internal/companion"
	"github.com/posnet/posnet/controllers/internal/desks"
)

// desksInput is what package desks needs.
func (s *Syncer) desksInput(in *Input, plan Plan) desks.Input {
	return desks.Input{
		Network: in.Network,
		Genesis: in.KnownGenesisHash(),
		Stopped: plan.Stopped && len(in.Pods) == 0,
		Held:    in.Restore.ClientsWait(),
		Now:     s.Now(),
	}
}

// syncDesks runs the approval desks.
func (s *Syncer) syncDesks(ctx context.Context, in *Input, plan Plan, companions *companion.Runner) *desks.Result {
	result := desks.Sync(ctx, s.desksInput(in, plan), companions, s.Objects)
	for _, name := range result.NewSecrets {
		secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: in.Network.Namespace, Name: name}}
		s.Objects.Eventf(secret, corev1.EventTypeNormal, "SecretCreated", "ServeDesk",
			"Secret %s has a new token, with which people log in to the desk", name)
	}
	return &result
}
