package clients

import (
	"bytes"
	"encoding/json"
	"maps"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
)

const (
	// rotationAnnotation on a client's Secret is the rotation of its token. It is omitted if that is empty.
	rotationAnnotation = v1alpha1.Group + "/rotation"
	// registryKey has the registry as JSON.
	registryKey = "tokens.json"
)

// clientSecret returns a client's Secret with a token. stored is its present state, or nil.
func clientSecret(n *v1alpha1.PoSNetwork, name string, stored *corev1.Secret, c *Connection, t token) *corev1.Secret {
	secret := ownedSecret(n, SecretName(n.Name, name), stored, map[string][]byte{
		v1alpha1.ClientURLKey:         []byte(c.Endpoint.URL()),
		v1alpha1.ClientTokenKey:       []byte(t.Secret),
		v1alpha1.ClientGenesisHashKey: []byte(c.GenesisHash),
		v1alpha1.ClientCAKey:          c.Endpoint.CA,
	})
	if t.Rotation == "" {
		delete(secret.Annotations, rotationAnnotation)
	} else {
		metav1.SetMetaDataAnnotation(&secret.ObjectMeta, rotationAnnotation, t.Rotation)
	}
	return secret
}

// tokenIn is the reverse of clientSecret.
func tokenIn(secret *corev1.Secret) token {
	return token{Secret: string(secret.Data[v1alpha1.ClientTokenKey]), Rotation: secret.Annotations[rotationAnnotation]}
}

// registrySecret returns the Secret with a registry. stored is its present state, or nil.
func registrySecret(n *v1alpha1.PoSNetwork, stored *corev1.Secret, r registry) (*corev1.Secret, error) {
	text, err := json.Marshal(r)
	return ownedSecret(n, RegistryName(n.Name), stored, map[string][]byte{registryKey: text}), err
}

// registryIn is the reverse of registrySecret. It returns nil if the Secret is nil or damaged.
func registryIn(secret *corev1.Secret) (r registry) {
	if secret == nil || json.Unmarshal(secret.Data[registryKey], &r) != nil {
		return nil
	}
	return r
}

// ownedSecret returns a Secret that is deleted with the network. It keeps what others have added to the stored one, such
// as the annotations of a tool that copies it to another namespace.
func ownedSecret(n *v1alpha1.PoSNetwork, name string, stored *corev1.Secret, data map[string][]byte) *corev1.Secret {
	secret := stored.DeepCopy()
	if secret == nil {
		secret = &corev1.Secret{Name: name, Namespace: n.Namespace}
	}

	for label, value := range desired.Labels(n.Name) {
		metav1.SetMetaDataLabel(&secret.ObjectMeta, label, value)
	}
	desired.InheritMetadata(n, &secret.ObjectMeta)
	if metav1.GetControllerOfNoCopy(secret) == nil { // also after a restore from a backup
		secret.OwnerReferences = append(secret.OwnerReferences, desired.OwnerReference(n))
	}

	files := map[string][]byte{}
	maps.Copy(files, secret.Data)
	for key, value := range data {
		have, present := files[key]
		if !present || !bytes.Equal(have, value) {
			files[key] = append([]byte{}, value...) // in a patch, nil would remove the key
		}
	}
	secret.Data = files
	return secret
}
