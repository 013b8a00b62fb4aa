package bootstrap

import (
	"context"
	"encoding/base64"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/internal/view"
)

// CeremonySecret is the secret with which pods attest that they belong to a network.
type CeremonySecret struct {
	Object *corev1.Secret
	Value  []byte // decoded from object
}

// EnsureCeremonySecret creates the secret that pods share with the operator, once.
func (s *Syncer) EnsureCeremonySecret(ctx context.Context, n *v1alpha1.PoSNetwork) (CeremonySecret, error) {
	name := desired.CeremonyName(n.Name)
	stored, err := s.Objects.EnsureSecret(ctx, name, func(random [view.CeremonyBytes]byte) *corev1.Secret {
		return desired.CeremonySecret(n, base64.StdEncoding.EncodeToString(random[:]))
	})
	if err != nil {
		return CeremonySecret{}, err
	}

	value, valid := view.DecodeCeremonySecret(stored)
	if !valid {
		return CeremonySecret{}, &problem.BlockedError{Problem: view.InvalidCeremonySecret(name)}
	}
	return CeremonySecret{Object: stored, Value: value}, nil
}
