package controllers

import (
	"cmp"
	"context"
	"encoding/hex"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/node/tokenfile"
)

// apiToken is what the operator sends to a node's API.
type apiToken struct {
	value   string
	version string // of its Secret
}

// observeTokens reads the token of each pod from the Secret that the pod mounts: during a rollout, they may differ.
// diagnoseNextStart reports a Secret that is missing or invalid.
func (r *Reconciler) observeTokens(ctx context.Context, o *observation) error {
	bySecret := map[string]apiToken{"": {}}
	for _, v := range o.pods {
		name := cmp.Or(desired.TokenSecretOf(&v.pod.Spec), o.net.Spec.API.TokenSecret)
		if _, known := bySecret[name]; !known {
			secret := &corev1.Secret{}
			if _, err := read(ctx, r.Reader, o.net, name, secret); err != nil {
				return err
			}
			bySecret[name] = apiToken{value: tokenfile.First(secret.Data[desired.TokenKey]), version: secret.ResourceVersion}
		}
		v.token = bySecret[name]
	}
	return nil
}

// tokenFor returns the token for the node at an IP address, or "" if it asks for none.
func (o *observation) tokenFor(host string) string {
	v := find(o.pods, func(v *podView) bool { return v.running() && v.pod.Status.PodIP == host })
	if v == nil {
		return ""
	}
	return v.token.value
}

// lockedOutMessage is why no validator is taken down while [observation.lockedOut].
const lockedOutMessage = "the nodes refuse the operator's token, so it does not know whether the chain can spare a " +
	"validator: correct the Secret that the pods mount, or delete one pod so that it mounts the declared one"

// lockedOut reports whether the nodes run but do not tell the operator who has stake and who is online. The genesis is
// no substitute then: the set may have changed, and other owners may be down.
func (o *observation) lockedOut() bool {
	return o.tokenRefused && o.chain == nil && !o.haltAllowed()
}

// ensureTokenSecret creates the token that the spec does not supply. The owner may edit the Secret, or create it first.
func (r *Reconciler) ensureTokenSecret(ctx context.Context, o *observation) error {
	n, name := o.net, desired.TokenName(o.net.Name)
	if !desired.GeneratesToken(n, o.private) {
		r.warnOfEmptyTokenSecret(n)
		return nil
	}

	generated := false
	_, err := r.ensureSecret(ctx, n, name, func(random [32]byte) *corev1.Secret {
		generated = true
		return desired.TokenSecret(n, hex.EncodeToString(random[:]))
	})
	if err == nil && generated && readsTokensFrom(o, name) {
		r.Events.Eventf(n, nil, corev1.EventTypeWarning, "TokenRegenerated", "Reconcile",
			"Secret %s was missing, and has a new token: nodes refuse its earlier tokens until you restore them; "+
				"those of spec.api.clients stay valid", name)
	}
	return err
}

// readsTokensFrom reports whether the pods or their template already mount a Secret for the API's tokens.
func readsTokensFrom(o *observation, secret string) bool {
	inTemplate := o.set != nil && desired.TokenSecretOf(&o.set.Spec.Template.Spec) == secret
	return inTemplate || slices.ContainsFunc(o.pods, func(v *podView) bool { return desired.TokenSecretOf(&v.pod.Spec) == secret })
}
