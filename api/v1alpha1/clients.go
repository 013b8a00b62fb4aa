package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// ClientSpec declares an application that uses the API.
type ClientSpec struct {
	// name of the application. Nodes log it with its requests.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=30
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`
	Name string `json:"name"`

	// readOnly refuses its transactions.
	ReadOnly bool `json:"readOnly,omitempty"`

	// rotation is any text, such as today's date. Each change replaces the token.
	// +kubebuilder:validation:MaxLength=63
	Rotation string `json:"rotation,omitempty"`

	// overlapSeconds is how long a replaced token stays valid after the Secret has the new one. A pod sees a change of a
	// mounted Secret within about two minutes. Set 0 to revoke a token that has leaked. Default 600.
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=2592000
	OverlapSeconds *int32 `json:"overlapSeconds,omitempty"`
}

// Keys in the Secret of a client. Mounted, they are the files of the directory that POSNET_CONNECTION_DIR names.
const (
	// ClientURLKey has the URL of the API.
	ClientURLKey = "url"
	// ClientTokenKey has the bearer token.
	ClientTokenKey = "token"
	// ClientGenesisHashKey has the hash that identifies the chain.
	ClientGenesisHashKey = "genesis-hash"
	// ClientCAKey has the authorities of the API's certificate. It is empty without TLS, or if those of the system suffice.
	ClientCAKey = CAKey
)

// ClientStatus is the state of an entry of spec.api.clients.
type ClientStatus struct {
	// name of the client.
	Name string `json:"name"`

	// secret is the name of its Secret, once that exists.
	Secret string `json:"secret,omitempty"`

	// rotation is the value in the spec for which the token in the Secret was made.
	Rotation string `json:"rotation,omitempty"`

	// oldTokenValidUntil is set while nodes still accept a replaced token.
	OldTokenValidUntil *metav1.Time `json:"oldTokenValidUntil,omitempty"`
}
