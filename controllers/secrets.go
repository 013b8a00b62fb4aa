package controllers

import (
	"context"
	"crypto/rand"
	"encoding/base64"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/policy"
)

// ceremonyBytes is the length of the ceremony secret.
const ceremonyBytes = 32

// secretNamed reads a Secret from the API server, nil if there is none. The operator may neither list nor watch Secrets.
func (r *Reconciler) secretNamed(ctx context.Context, n *v1alpha1.PoSNetwork, name string) (*corev1.Secret, error) {
	s := &corev1.Secret{}
	found, err := read(ctx, r.Reader, n, name, s)
	if err != nil || !found {
		return nil, err
	}
	return s, refuseOtherNetwork(n, s)
}

// ensureSecret returns the stored Secret of a name, and creates it if there is none. After a crash, or if another
// operator has created it, the next reconcile reads it.
func (r *Reconciler) ensureSecret(
	ctx context.Context, n *v1alpha1.PoSNetwork, name string, generate func(random [32]byte) *corev1.Secret,
) (*corev1.Secret, error) {
	stored, err := r.secretNamed(ctx, n, name)
	if err != nil || stored != nil {
		return stored, err
	}
	var random [32]byte
	rand.Read(random[:]) // never fails
	stored = generate(random)
	return stored, r.create(ctx, stored)
}

// ceremonySecret is the secret with which pods attest that they belong to a network.
type ceremonySecret struct {
	object *corev1.Secret
	value  []byte // decoded from object
}

// ensureCeremonySecret creates the secret that pods share with the operator, once.
func (r *Reconciler) ensureCeremonySecret(ctx context.Context, n *v1alpha1.PoSNetwork) (ceremonySecret, error) {
	name := desired.CeremonyName(n.Name)
	stored, err := r.ensureSecret(ctx, n, name, func(random [ceremonyBytes]byte) *corev1.Secret {
		return desired.CeremonySecret(n, base64.StdEncoding.EncodeToString(random[:]))
	})
	if err != nil {
		return ceremonySecret{}, err
	}

	value, valid := decodeCeremonySecret(stored)
	if !valid {
		return ceremonySecret{}, &blockedError{invalidCeremonySecret(name)}
	}
	return ceremonySecret{object: stored, value: value}, nil
}

func invalidCeremonySecret(name string) policy.Problem {
	return problem(v1alpha1.ReasonCeremonySecretInvalid,
		"Secret %s does not hold %d random bytes as base64 under %q: delete it, and the operator creates a new one",
		name, ceremonyBytes, desired.CeremonyKey)
}

func decodeCeremonySecret(stored *corev1.Secret) (value []byte, valid bool) {
	value, err := base64.StdEncoding.DecodeString(string(stored.Data[desired.CeremonyKey]))
	return value, err == nil && len(value) >= ceremonyBytes
}
