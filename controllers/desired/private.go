package desired

import (
	"encoding/json"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
)

const (
	// maxGuests is the most guests that a node lists.
	maxGuests = 256

	tokenVolume   = "api-token"
	privateEnv    = "POSNET_PRIVATE_CHAIN"
	networkUIDEnv = "POSNET_NETWORK_UID"
)

// privacyEnv is the environment of a node that is private, or that must forget that it was.
func privacyEnv(in Input) []corev1.EnvVar {
	switch {
	case in.Private:
		return []corev1.EnvVar{{Name: privateEnv, Value: "true"}} // or spec.podTemplate.env could override the configuration
	case isStatedOpen(in):
		return []corev1.EnvVar{{Name: privateEnv, Value: "false"}}
	}
	return nil
}

// isStatedOpen reports whether the owner has declared the network open, and has not merely omitted spec.private.
func isStatedOpen(in Input) bool {
	declared := in.Network.Spec.Private
	return declared != nil && !*declared
}

// IsPrivate reports whether pods of this spec run private nodes.
func IsPrivate(pod *corev1.PodSpec) bool { return nodeVariable(pod, privateEnv) == "true" }

// NetworkUIDOf returns the network that pods of this spec attest to. After a restore, it is an earlier one of that name.
func NetworkUIDOf(pod *corev1.PodSpec) string { return nodeVariable(pod, networkUIDEnv) }

// nodeVariable returns a variable in the environment of the node, or "".
func nodeVariable(pod *corev1.PodSpec, name string) string {
	for _, c := range pod.Containers {
		for _, v := range c.Env {
			if c.Name == NodeContainer && v.Name == name {
				return v.Value
			}
		}
	}
	return ""
}

// tokenSecret returns the name of the Secret with the API's tokens, or "" if the API requires none.
func tokenSecret(in Input) string {
	if GeneratesToken(in.Network, in.Private) {
		return TokenName(in.Network.Name)
	}
	return in.Network.Spec.API.TokenSecret
}

// GeneratesToken reports whether the API needs a token that the spec does not supply.
func GeneratesToken(n *v1alpha1.PoSNetwork, private bool) bool {
	return (private || n.Spec.API.RequireToken) && n.Spec.API.TokenSecret == ""
}

// tokenEnv gives the commands that kubectl exec runs a token: on a private network, and where the operator generates it.
func tokenEnv(in Input) []corev1.EnvVar {
	if !in.Private && !GeneratesToken(in.Network, in.Private) {
		return nil
	}
	return []corev1.EnvVar{{Name: "POSNET_API_TOKEN_FILE", Value: tokenFile}}
}

// TokenSecretOf returns the name of the Secret from which pods of this spec read their tokens, or "".
func TokenSecretOf(pod *corev1.PodSpec) string { return secretOfVolume(pod, tokenVolume) }

func secretOfVolume(pod *corev1.PodSpec, volume string) string {
	for _, v := range pod.Volumes {
		if v.Name == volume && v.Secret != nil {
			return v.Secret.SecretName
		}
	}
	return ""
}

// TokenSecret holds the token that the operator generates. It is retained, since the owner may add others.
func TokenSecret(n *v1alpha1.PoSNetwork, token string) *corev1.Secret {
	return &corev1.Secret{
		ObjectMeta: retainedMeta(n, TokenName(n.Name)),
		Data:       map[string][]byte{TokenKey: []byte(token + "\n")},
	}
}

// PodIDs are the peer ids of the pods, by ordinal.
type PodIDs map[int32]string

// PodIDsOf returns those that [LiveConfig] has recorded. An invalid record is ignored: then the pods attest again.
func PodIDsOf(live *corev1.ConfigMap) PodIDs {
	var ids PodIDs
	err := json.Unmarshal([]byte(live.Annotations[PodIDsAnnotation]), &ids)
	if err != nil || ids == nil {
		return PodIDs{}
	}
	return ids
}

// Guests returns the peer ids that the nodes list. The pods come first, so that they stay if there are too many.
func Guests(in Input) []string {
	var guests []string
	for _, ordinal := range slices.Sorted(maps.Keys(in.PodIDs)) {
		guests = append(guests, in.PodIDs[ordinal])
	}
	for _, id := range in.Network.Spec.Guests {
		if !slices.Contains(guests, id) {
			guests = append(guests, id)
		}
	}
	return guests[:min(len(guests), maxGuests)]
}
