package saved

import (
	"strconv"
	"strings"
)

// The kinds of objects.
const (
	kindNetwork   = "PoSNetwork"
	kindSecret    = "Secret"
	kindConfigMap = "ConfigMap"
	kindClaim     = "PersistentVolumeClaim"
	kindVolume    = "PersistentVolume"
	kindNamespace = "Namespace"

	networks = "posnetworks.posnet.dev" // the resource
)

// What the operator appends to the name of a network, for the names of its objects.
const (
	treasurySuffix   = "-treasury"
	faucetSuffix     = "-faucet"
	tokenSuffix      = "-api-token"
	issuedSuffix     = "-issued-tokens"
	genesisSuffix    = "-genesis"
	recoveriesSuffix = "-recoveries"
	clientInfix      = "-client-"
)

// Labels, annotations and keys of the operator's objects.
const (
	group          = "posnet.dev/"
	networkLabel   = group + "network"
	componentLabel = "app.kubernetes.io/component"
	managedByLabel = "app.kubernetes.io/managed-by"

	genesisHashAnnotation = group + "genesis-hash"
	networkUIDAnnotation  = group + "network-uid"
	privateAnnotation     = group + "private"
	openAnnotation        = group + "open"
	addressAnnotation     = group + "address"  // on the claim of a validator
	fromAnnotation        = group + "from"     // on the claim of a webhook
	savedAtAnnotation     = group + "saved-at" // on NAME-restore

	operatorName = "posnet-operator" // the value of managedByLabel

	accountKey  = "account.pem"
	issuedKey   = "tokens.json"
	tokenKey    = "token"
	recoveryKey = "recovery.json" // in the ConfigMap of spec.recovery
)

// Ref names an object of a namespace.
type Ref struct {
	Kind string `json:"kind"`
	Name string `json:"name"`
}

// String is the kind and the name, such as "Secret web-treasury".
func (r Ref) String() string { return r.Kind + " " + r.Name }

// argument is the form in which kubectl takes it.
func (r Ref) argument() string {
	if r.Kind == kindNetwork {
		return networks + "/" + r.Name
	}
	return strings.ToLower(r.Kind) + "/" + r.Name
}

func secret(name string) Ref    { return Ref{kindSecret, name} }
func configMap(name string) Ref { return Ref{kindConfigMap, name} }

// claimOf is the volume claim of a network's pod.
func claimOf(network string, ordinal int) Ref {
	return Ref{kindClaim, "data-" + network + "-" + strconv.Itoa(ordinal)}
}

// firstClaim is the volume claim of a network's pod 0.
func firstClaim(network string) Ref { return claimOf(network, 0) }
