package v1alpha1

// RecoverySpec names the recovery record that the owner adopts.
type RecoverySpec struct {
	// configMap is the name of the ConfigMap, in this namespace, with the record under the key "recovery.json".
	// `kubectl posnet recovery plan` and `import` create it. You can delete it when the recovery has finished.
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$`
	ConfigMap string `json:"configMap"`

	// fingerprint of the record, all 64 hexadecimal digits. Compare it with the other owners first. The pods get the
	// record only if it has this fingerprint.
	// +kubebuilder:validation:MaxLength=64
	// +kubebuilder:validation:Pattern=`^[0-9a-f]{64}$`
	Fingerprint string `json:"fingerprint"`
}

// RecoveryFileKey is the key of the record in the ConfigMap that [RecoverySpec] names.
const RecoveryFileKey = "recovery.json"

// RecoveryStatus is how far the network is with a recovery record.
type RecoveryStatus struct {
	// fingerprint of the record.
	Fingerprint string `json:"fingerprint"`

	// height of the block that contains the record.
	Height int64 `json:"height"`

	// pending means that this block is not final yet.
	Pending bool `json:"pending,omitempty"`

	// waitingFor has the addresses of the members that the pods have not heard under the record, while it is pending.
	// +listType=atomic
	WaitingFor []string `json:"waitingFor,omitempty"`
}
