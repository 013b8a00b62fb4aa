package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// DeliveryName is the name of an export or a webhook.
//
// +kubebuilder:validation:MinLength=1
// +kubebuilder:validation:MaxLength=30
// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`
// +kubebuilder:validation:XValidation:rule="!self.endsWith('-nodes') && !self.endsWith('-reader')",message="the name must not end with -nodes or -reader, which the operator adds to the names of its objects"
type DeliveryName string

// ObjectName is the name of an object in the namespace of the network.
//
// +kubebuilder:validation:MaxLength=253
// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$`
type ObjectName string

// ExportSpec declares books in PostgreSQL, which the Deployment "<network>-export-<name>" keeps.
type ExportSpec struct {
	// name of the export.
	Name DeliveryName `json:"name"`

	// databaseSecret is a Secret with the URL of the database, such as postgres://user:password@host/books.
	DatabaseSecret ObjectName `json:"databaseSecret"`

	// databaseKey is the key of that URL in the Secret. Default "uri", as CloudNativePG writes it.
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[-._a-zA-Z0-9]+$`
	DatabaseKey string `json:"databaseKey,omitempty"`

	// caSecret is a Secret whose key "ca.crt" has the CA of the database's certificate. With it, sslmode defaults
	// to verify-full.
	CASecret ObjectName `json:"caSecret,omitempty"`

	// schema that holds the books. Default "posnet".
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:Pattern=`^[a-z_][a-z0-9_]*$`
	Schema string `json:"schema,omitempty"`

	// accounts to export. A schema keeps those with which it began. Default: all.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=100
	// +listType=set
	Accounts []AccountAddress `json:"accounts,omitempty"`

	// from is the height of the first block in the books. Default 1.
	// +kubebuilder:validation:Minimum=1
	From int64 `json:"from,omitempty"`

	// serviceAccountName is an existing ServiceAccount for its pod. Default: that of the nodes.
	ServiceAccountName ObjectName `json:"serviceAccountName,omitempty"`

	// podTemplate adds to its pod.
	PodTemplate *CompanionTemplate `json:"podTemplate,omitempty"`
}

// WebhookSpec declares a receiver to which the Deployment "<network>-webhook-<name>" posts each entry.
type WebhookSpec struct {
	// name of the webhook.
	Name DeliveryName `json:"name"`

	// url of the receiver, without a user and password.
	// +kubebuilder:validation:MaxLength=2048
	// +kubebuilder:validation:Pattern=`^https?://[^/@\s?#]+([/?][^\s]*)?$`
	URL string `json:"url"`

	// signingSecret is a Secret whose key "secret" signs the requests: "whsec_" and base64, one per line. Default:
	// "<network>-webhook-<name>", which the operator creates if it is missing.
	SigningSecret ObjectName `json:"signingSecret,omitempty"`

	// caSecret is a Secret whose key "ca.crt" has the CA of the receiver's certificate. Default: those of the image.
	CASecret ObjectName `json:"caSecret,omitempty"`

	// accounts whose entries are posted. Default: all.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=100
	// +listType=set
	Accounts []AccountAddress `json:"accounts,omitempty"`

	// assets whose entries are posted: IDs such as EURB.812.3, or "*" for all. A new webhook does not start
	// without them. One that has run without them posts POS.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:items:MaxLength=64
	// +kubebuilder:validation:items:Pattern=`^(\*|POS|[A-Z0-9]+\.[0-9]+\.[0-9]+)$`
	// +listType=set
	Assets []string `json:"assets,omitempty"`

	// from is the height of the first block to post. It has no effect once the webhook has a position. Default: the block
	// after status.height when the webhook is declared. That is block 1 if you declare it with the network, or during a restore.
	// `kubectl posnet restore` sets it to the block at which the saved webhook began.
	// +kubebuilder:validation:Minimum=1
	From int64 `json:"from,omitempty"`

	// skip lists the ids of entries that are not posted, because the receiver always refuses them. The status shows the id
	// of the entry at which delivery is stuck.
	// +kubebuilder:validation:MaxItems=100
	// +kubebuilder:validation:items:MaxLength=80
	// +kubebuilder:validation:items:Pattern=`^[0-9][-0-9a-z]*$`
	// +listType=set
	Skip []string `json:"skip,omitempty"`

	// onLoss is what happens if a recovery has undone entries that the receiver may hold. With Stop, the webhook fails until
	// you set undone. With Notify, it posts the notice entries.undone and continues; the receiver must handle that, as
	// docs/webhooks.md#after-a-loss describes. Default Stop.
	// +kubebuilder:validation:Enum=Stop;Notify
	OnLoss string `json:"onLoss,omitempty"`

	// undone is the first lost height of one loss whose entries the receiver has undone, or never had. The webhook then
	// continues there. The status names that height.
	// +kubebuilder:validation:Minimum=1
	Undone int64 `json:"undone,omitempty"`

	// storage is the volume claim with its position. A change applies only to a claim that has no volume yet. Default: 1Gi, of
	// the class in spec.storage.
	Storage *CompanionStorage `json:"storage,omitempty"`

	// serviceAccountName is an existing ServiceAccount for its pod. Default: that of the nodes.
	ServiceAccountName ObjectName `json:"serviceAccountName,omitempty"`

	// podTemplate adds to its pod.
	PodTemplate *CompanionTemplate `json:"podTemplate,omitempty"`
}

// The values of [WebhookSpec.OnLoss].
const (
	// OnLossStop makes a webhook fail until its owner acknowledges the loss.
	OnLossStop = "Stop"
	// OnLossNotify makes a webhook tell its receiver, and continue.
	OnLossNotify = "Notify"
)

// The states of an export or a webhook.
const (
	// DeliveryCurrent means that every entry that has been final for a minute is delivered.
	DeliveryCurrent = "Current"
	// DeliveryStarting means that it is new or has changed, or that the operator cannot check it.
	DeliveryStarting = "Starting"
	// DeliveryBehind means that older entries may be missing, and that no failure is known.
	DeliveryBehind = "Behind"
	// DeliveryFailing means that it is stuck or cannot run, or that its books differ from the chain.
	DeliveryFailing = "Failing"
	// DeliveryStopped means that it is stopped with the network.
	DeliveryStopped = "Stopped"
	// DeliveryHeld means that it waits until the restored chain continues.
	DeliveryHeld = "Held"
)

// DeliveryStatus is how far an export or a webhook has come.
type DeliveryStatus struct {
	// name in the spec.
	Name string `json:"name"`

	// state is Current, Starting, Behind, Failing, Stopped or Held.
	State string `json:"state,omitempty"`

	// from is the block at which a webhook begins whose spec names none.
	From int64 `json:"from,omitempty"`

	// height of the last block whose entries have all been delivered. Empty blocks are counted only every five minutes.
	Height int64 `json:"height,omitempty"`

	// lagSeconds is for how long a final entry may have been waiting. It is 0 while the state is Current, and does not
	// grow while it is Stopped or Held.
	LagSeconds int64 `json:"lagSeconds"`

	// behindSince is the time from which entries may be missing. It is not set while the state is Current.
	BehindSince *metav1.Time `json:"behindSince,omitempty"`

	// entry is the id of the entry that the receiver of a webhook does not accept.
	Entry string `json:"entry,omitempty"`

	// message is why the state is not Current.
	// +kubebuilder:validation:MaxLength=1024
	Message string `json:"message,omitempty"`
}
