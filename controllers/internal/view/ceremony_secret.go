package view

import (
	"encoding/base64"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/policy"
)

// CeremonyBytes is the length of the ceremony secret.
const CeremonyBytes = 32

// InvalidCeremonySecret is the problem of a Secret that [DecodeCeremonySecret] refuses.
func InvalidCeremonySecret(name string) policy.Problem {
	return problem.New(v1alpha1.ReasonCeremonySecretInvalid,
		"Secret %s does not hold %d random bytes as base64 under %q: "+
			"delete it with kubectl delete secret %[1]s and the operator creates a new one",
		name, CeremonyBytes, desired.CeremonyKey)
}

// DecodeCeremonySecret returns the secret with which pods attest that they belong to a network.
func DecodeCeremonySecret(stored *corev1.Secret) (value []byte, valid bool) {
	value, err := base64.StdEncoding.DecodeString(string(stored.Data[desired.CeremonyKey]))
	return value, err == nil && len(value) >= CeremonyBytes
}
