package v1alpha1

// APISpec is what clients of the nodes' HTTP API may do, and how they reach it from outside the cluster. A change replaces the pods,
// unless the field says otherwise.
type APISpec struct {
	// corsOrigins are the origins whose web pages may read the API, such as https://shop.example; "*" is all. Default: none.
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:items:Pattern=`^(\*|https?://[^/]+)$`
	// +listType=set
	CORSOrigins []string `json:"corsOrigins,omitempty"`

	// trustedProxies are the CIDR ranges of proxies whose X-Forwarded-For header is trusted. Set it only for an HTTP
	// proxy that writes this header, such as an Ingress: otherwise the proxy's clients share one rate limit. A Service of
	// type LoadBalancer or NodePort writes no header, so trusting it lets clients choose their address. For such a Service,
	// set spec.service.externalTrafficPolicy instead.
	// +kubebuilder:validation:MaxItems=32
	// +listType=set
	TrustedProxies []string `json:"trustedProxies,omitempty"`

	// requestsPerSecond is the rate limit per client address. Bursts can be twice as large. Default 2000.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000000
	RequestsPerSecond *int32 `json:"requestsPerSecond,omitempty"`

	// streams is the maximum number of event streams per node. One client address can use a sixteenth of them. Default 256.
	// +kubebuilder:validation:Minimum=16
	// +kubebuilder:validation:Maximum=100000
	Streams *int32 `json:"streams,omitempty"`

	// tokenSecret names a Secret whose key "token" contains bearer tokens, one per line. The API then requires a token, except on the
	// public endpoints listed in docs/api.md. Changes to the Secret apply within two minutes, without a restart. Use it with TLS.
	// Default: none, or on a private network "<name>-api-token", which the operator creates if it is missing.
	// +kubebuilder:validation:XValidation:rule="size(self) > 0",message="it is empty, which would leave the API without tokens: name a Secret, or remove the field"
	// +kubebuilder:validation:MaxLength=253
	TokenSecret string `json:"tokenSecret,omitempty"`

	// requireToken makes the API require a token although the network is not private and has no tokenSecret. The operator
	// then creates the Secret "<name>-api-token".
	RequireToken bool `json:"requireToken,omitempty"`

	// clients are the applications that use the API. Each gets a Secret "<network>-client-<name>" with the URL, a token,
	// the genesis hash and the certificate authority: see docs/applications.md. Removing one revokes its token. A change
	// restarts no pod. The tokens restrict nothing unless the API requires one.
	// +kubebuilder:validation:MaxItems=64
	// +listType=map
	// +listMapKey=name
	Clients []ClientSpec `json:"clients,omitempty"`

	// tlsSecret makes the API serve HTTPS. It names a Secret as cert-manager writes it, with "tls.crt", "tls.key" and
	// optionally "ca.crt". The certificate must be valid for "<name>-api.<namespace>.svc". Setting or removing the field
	// replaces the pods. A renewal, or another Secret, restarts none.
	TLSSecret ObjectName `json:"tlsSecret,omitempty"`

	// allowHTTP keeps the API available without TLS although tlsSecret is set: while applications move to HTTPS, or for an
	// ingress controller. A change restarts no pod.
	AllowHTTP bool `json:"allowHTTP,omitempty"`

	// ingress exposes the API outside the cluster. A change restarts no pod. Default: none.
	Ingress *IngressSpec `json:"ingress,omitempty"`
}

// IngressSpec is an Ingress to the API or to a desk, with the name of its Service. The cluster needs an ingress controller.
type IngressSpec struct {
	// host is the name under which clients reach it.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^(\*\.)?[a-z0-9]([-a-z0-9.]*[a-z0-9])?$`
	Host string `json:"host"`

	// className of the ingress controller. Default: that of the cluster.
	// +kubebuilder:validation:MaxLength=253
	ClassName string `json:"className,omitempty"`

	// tlsSecretName is a Secret with the certificate for the host. Default: no TLS.
	// +kubebuilder:validation:MaxLength=253
	TLSSecretName string `json:"tlsSecretName,omitempty"`

	// annotations of the Ingress, for its controller and cert-manager.
	// +kubebuilder:validation:MaxProperties=32
	Annotations map[string]string `json:"annotations,omitempty"`
}

// AccountName is the name of an account in the explorer.
type AccountName struct {
	// address of the account, "pos1…". If it has a typing error, the nodes log a warning and ignore this name.
	Address AccountAddress `json:"address"`

	// name has 1 to 48 printable characters, such as "Acme payroll".
	// +kubebuilder:validation:MaxLength=48
	// +kubebuilder:validation:Pattern=`^[^\p{C}\p{Z}]\P{C}*$`
	Name string `json:"name"`
}
