// Package clients gives each entry of spec.api.clients a token and a Secret, and rotates and revokes the tokens.
//
// It writes these objects, and restarts no pod:
//
//	Secret     NETWORK-issued-tokens  the registry: the tokens of all clients
//	ConfigMap  NETWORK-live           only its key "clients": the digests of the tokens in the registry
//	Pod        NETWORK-ORDINAL        an annotation, which makes the kubelet refresh that key
//	Secret     NETWORK-client-NAME    what an application mounts
//
// A new token passes through them in this order. It reaches the client's Secret once the nodes report that they have read
// the digests. Only when the Secret is seen to have it does the overlap of the replaced token begin. So a crash between
// two writes leaves a Secret whose token the nodes accept.
//
// A token is revoked by dropping it from the registry. A lost registry is rebuilt only from tokens whose digests are still
// published, so a revoked token never returns. Each of the other objects is restored from the registry.
//
// Nodes get digests in a live setting, because another Secret volume would restart their pods. They report the hash of
// that setting, because a probe with a token would count as a refused client, and could not confirm a revocation.
// Clients do not make the API require a token: the first one would lock out running applications, and removing the last
// one would open the API.
package clients

import (
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
)

const (
	// SettingKey is the live setting with the digests of the tokens. It is omitted if there are none.
	SettingKey = "clients"
	// PodAnnotation changes with that setting. It triggers a refresh of the volumes.
	PodAnnotation = v1alpha1.Group + "/clients"
)

// SecretName is the name of a client's Secret.
func SecretName(network, name string) string { return network + "-client-" + name }

// RegistryName is the name of the Secret in which the operator keeps the tokens of all clients.
func RegistryName(network string) string { return network + "-issued-tokens" }

// Input is what one reconcile has found about a network. Revoking needs only Network, Pods and Now.
type Input struct {
	Network *v1alpha1.PoSNetwork
	Pods    []Pod
	Now     time.Time

	// Connection is nil while any part of it is unknown. No Secret of a client is written then.
	Connection *Connection
	// Open means that the spec does not make the API require a token.
	Open bool
	// Stopped means that no pod exists, and none is to run.
	Stopped bool
	// Held says why the nodes must accept no client after a restore; empty if they may. The registry keeps its tokens.
	Held string
	// Restoring means that the chain is being restored, so that its clients have had tokens before.
	Restoring bool
}

// Connection is what the Secrets of all clients have in common.
type Connection struct {
	Endpoint    desired.Endpoint
	GenesisHash string
}

// Pod is the pod of a node.
type Pod struct {
	*corev1.Pod
	// Ready means that the Service sends requests to it.
	Ready bool
	// Answers means that its node has answered the operator.
	Answers bool
	// ClientsHash is what its node has reported; empty if its release has no clients.
	ClientsHash string
}

// Cluster is the access to the objects in the namespace of one network.
type Cluster interface {
	// Get reads an object from the API server.
	Get(ctx context.Context, name string, into client.Object) (found bool, err error)
	// Owns reports whether an object is the network's, and written by no other controller.
	Owns(o client.Object) bool
	// Create fails if the object exists.
	Create(ctx context.Context, o client.Object) error
	// Patch and Delete fail with a conflict if the object has changed since it was read. Patch updates next.
	Patch(ctx context.Context, old, next client.Object) error
	Delete(ctx context.Context, o client.Object) error
	// PatchPod writes the difference, whatever else has changed.
	PatchPod(ctx context.Context, old, next *corev1.Pod) error
}

// Result is what [Sync] has done and found.
type Result struct {
	// Condition is ClientsReady; nil if there are no clients, and nothing is left of earlier ones.
	Condition *metav1.Condition
	Status    []v1alpha1.ClientStatus
	Events    []Event
	// Again is how soon [Sync] has more to do; 0 if nothing is due.
	Again time.Duration
}

// Event is a change of a client's tokens that has been stored.
type Event struct {
	Client, Reason, Message string
}

// The reasons of events.
const (
	EventRotated = "TokenRotated"
	EventRevoked = "TokenRevoked"
	// EventNotRestored is a warning.
	EventNotRestored = "SecretNotRestored"
)

// InUse reports whether a network has clients, or may have something left of earlier ones. live may be nil. Other
// networks need no call of [Sync], and so cost no request.
func InUse(n *v1alpha1.PoSNetwork, live *corev1.ConfigMap) bool {
	reported := apimeta.FindStatusCondition(n.Status.Conditions, v1alpha1.ConditionClientsReady) != nil
	published := live != nil && live.Data[SettingKey] != ""
	return len(n.Spec.API.Clients) > 0 || reported || published
}
