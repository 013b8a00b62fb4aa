package v1alpha1

// OpenAnnotation on a PoSNetwork opens it after a restore. Its value is [RestoreStatus].Fingerprint, so one that stays in
// Git does not open the network after a later restore.
const OpenAnnotation = Group + "/open"

// BeginAnewAnnotation on a PoSNetwork lets it begin a chain beside the archive or the volumes of an earlier one. Its value
// is the UID of the PoSNetwork, so one that stays in Git does not begin an empty chain after a later disaster.
const BeginAnewAnnotation = Group + "/begin-anew"

// The values of [RestoreStatus].Hold.
const (
	// HoldUntilRecovered means that clients, desks, exports and webhooks wait until the recovery is final, and its empty
	// blocks are made.
	HoldUntilRecovered = "UntilRecovered"
	// HoldUntilOpened means that the chain runs, and that clients and desks wait until the owner opens the network.
	HoldUntilOpened = "UntilOpened"
)

// RestoreStatus is what a restore still withholds from a network.
type RestoreStatus struct {
	// rehearsal means that the network was created with spec.restore.rehearsal. It stays when that field is removed.
	Rehearsal bool `json:"rehearsal,omitempty"`

	// hold is UntilRecovered while clients, desks, exports and webhooks wait for the chain, and UntilOpened while clients and
	// desks wait for `kubectl posnet open`. It is not set once the network is open.
	Hold string `json:"hold,omitempty"`

	// height of the last restored block, during a hold.
	Height int64 `json:"height,omitempty"`

	// fingerprint of the recovery, while hold is UntilOpened. The annotation posnet.dev/open with this value opens the network.
	Fingerprint string `json:"fingerprint,omitempty"`

	// message says what waits, and what to do next.
	// +kubebuilder:validation:MaxLength=1024
	Message string `json:"message,omitempty"`
}
