package bootstrap

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/view"
)

// warnOfEmptyTokenSecret emits an event for each change of a spec with tokenSecret: "", which the API server accepts
// only if it is stored already. The caller knows that nothing else makes the API require a token.
func (s *Syncer) warnOfEmptyTokenSecret(n *v1alpha1.PoSNetwork) {
	changed := n.Generation != n.Status.ObservedGeneration
	if changed && n.Spec.API.TokenSecret == "" && slices.ContainsFunc(n.ManagedFields, setsTokenSecret) {
		s.Objects.Eventf(nil, corev1.EventTypeWarning, "EmptyTokenSecret", "Reconcile",
			"the API is open to clients without a token, because spec.api.tokenSecret is empty: "+
				"name a Secret, set spec.api.requireToken, or remove the field")
	}
}

// setsTokenSecret reports whether a writer has set spec.api.tokenSecret. The Go type does not tell "" from no value.
func setsTokenSecret(writer metav1.ManagedFieldsEntry) bool {
	var fields map[string]any
	if writer.FieldsV1 == nil || json.Unmarshal(writer.FieldsV1.GetRawBytes(), &fields) != nil {
		return false
	}
	_, found, _ := unstructured.NestedFieldNoCopy(fields, "f:spec", "f:api", "f:tokenSecret")
	return found
}

// EnsureTokenSecret creates the token that the spec does not supply. The owner may edit the Secret, or create it first.
func (s *Syncer) EnsureTokenSecret(ctx context.Context, in *Input) error {
	n, name := in.Network, desired.TokenName(in.Network.Name)
	if !desired.GeneratesToken(n, in.Private) {
		s.warnOfEmptyTokenSecret(n)
		return nil
	}

	generated := false
	_, err := s.Objects.EnsureSecret(ctx, name, func(random [32]byte) *corev1.Secret {
		generated = true
		return desired.TokenSecret(n, hex.EncodeToString(random[:]))
	})
	switch {
	case err != nil || !generated:
	case in.readsTokensFrom(name):
		s.Objects.Eventf(nil, corev1.EventTypeWarning, "TokenRegenerated", "Reconcile",
			"Secret %s was missing, and has a new token: nodes refuse its earlier tokens until you restore them; "+
				"those of spec.api.clients stay valid", name)
	case in.Restore.Active:
		s.Objects.Eventf(nil, corev1.EventTypeWarning, "SecretNotRestored", "Reconcile",
			"Secret %s was not restored, and has a new token: nodes refuse its earlier tokens until you put them back, "+
				"which should wait until the chain runs again", name)
	}
	return err
}

// readsTokensFrom reports whether the pods or their template already mount a Secret for the API's tokens.
func (in *Input) readsTokensFrom(secret string) bool {
	inTemplate := in.StatefulSet != nil && desired.TokenSecretOf(&in.StatefulSet.Spec.Template.Spec) == secret
	return inTemplate || slices.ContainsFunc(in.Pods, func(v *view.Pod) bool { return desired.TokenSecretOf(&v.Pod.Spec) == secret })
}
