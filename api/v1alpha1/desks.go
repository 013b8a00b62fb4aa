package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// DeskSpec declares an approval desk. Its Deployment, Service, Ingress and volume claim are called "<network>-desk-<name>".
//
// +kubebuilder:validation:XValidation:rule="!has(self.ingress) || !self.ingress.host.startsWith('*')",message="the host must not be a wildcard, because passkeys belong to one name",fieldPath=".ingress"
type DeskSpec struct {
	// name of the desk, at most 17 characters.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=17
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`
	// +kubebuilder:validation:XValidation:rule="!self.endsWith('-nodes') && !self.endsWith('-reader')",message="the name must not end with -nodes or -reader, which the operator adds to the names of its objects"
	Name string `json:"name"`

	// accounts for which it collects approvals.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=100
	// +listType=set
	Accounts []AccountAddress `json:"accounts"`

	// addressBookConfigMap is a ConfigMap whose key "book.csv" has the address book. A change of its content restarts
	// nothing. Default: none.
	AddressBookConfigMap ObjectName `json:"addressBookConfigMap,omitempty"`

	// tokenSecret is a Secret whose key "token" has the tokens of the desk's users, one per line. A change of its content
	// restarts nothing. Default: "<network>-desk-<name>", which the operator creates if it is missing.
	TokenSecret ObjectName `json:"tokenSecret,omitempty"`

	// ingress exposes the desk outside the cluster. Browsers need HTTPS to approve. Default: none.
	Ingress *IngressSpec `json:"ingress,omitempty"`

	// url at which people open the desk, for the status and the links in its chat messages. Set it if your own Gateway or
	// proxy serves the desk. Default: the host of the ingress with https://.
	// +kubebuilder:validation:MaxLength=256
	// +kubebuilder:validation:Pattern=`^https://[a-zA-Z0-9]([-a-zA-Z0-9.]*[a-zA-Z0-9])?(:[0-9]{1,5})?(/[-a-zA-Z0-9._~/]*)?$`
	URL string `json:"url,omitempty"`

	// webhook tells a chat when a request waits, is held up, expires or is paid. With an ingress or a url, each message has a link.
	// Default: none.
	Webhook *DeskWebhookSpec `json:"webhook,omitempty"`

	// service adds to its Service.
	Service *DeskServiceSpec `json:"service,omitempty"`

	// storage is the volume claim with its requests. A change applies only to a claim that has no volume yet. Default: 1Gi, of
	// the class in spec.storage.
	Storage *CompanionStorage `json:"storage,omitempty"`

	// podTemplate adds to its pod.
	PodTemplate *CompanionTemplate `json:"podTemplate,omitempty"`
}

// DeskServiceSpec adds to the Service of a desk.
type DeskServiceSpec struct {
	// annotations of the Service, such as the BackendConfig of GKE's Ingress.
	// +kubebuilder:validation:MaxProperties=32
	Annotations map[string]string `json:"annotations,omitempty"`
}

// DeskWebhookSpec is the chat in which a desk announces its requests.
type DeskWebhookSpec struct {
	// urlSecret is a Secret whose key "url" has the URL of the chat's incoming webhook. A change of its content
	// restarts nothing.
	URLSecret ObjectName `json:"urlSecret"`

	// format of the messages: Slack or Teams. Default: Slack.
	// +kubebuilder:validation:Enum=Slack;Teams
	Format string `json:"format,omitempty"`
}

// WebhookURLKey is in the Secret of [DeskWebhookSpec].URLSecret.
const WebhookURLKey = "url"

// AddressBookKey is in the ConfigMap of [DeskSpec].AddressBookConfigMap.
const AddressBookKey = "book.csv"

// The states of a desk.
const (
	// DeskServing means that its pod is ready, and that it has all the objects that it needs.
	DeskServing = "Serving"
	// DeskStarting means that it does not serve yet, or that the operator cannot check it.
	DeskStarting = "Starting"
	// DeskFailing means that it cannot run as declared, or has not served for three minutes.
	DeskFailing = "Failing"
	// DeskStopped means that it is stopped with the network.
	DeskStopped = "Stopped"
	// DeskHeld means that it waits until the owner opens the restored network.
	DeskHeld = "Held"
)

// DeskStatus is whether a desk serves, and where.
type DeskStatus struct {
	// name in the spec.
	Name string `json:"name"`

	// state is Serving, Starting, Failing, Stopped or Held.
	State string `json:"state,omitempty"`

	// url is that of the spec, or the host of its Ingress with https://, or else the address of its Service.
	URL string `json:"url,omitempty"`

	// unreadySince is the time from which it should have served, and has not.
	UnreadySince *metav1.Time `json:"unreadySince,omitempty"`

	// awaitsRecords means that a restore has yet to bring its records back. Keep the backup's key in the cluster until then.
	AwaitsRecords bool `json:"awaitsRecords,omitempty"`

	// message is why the state is not Serving, or how the desk waits for a switch of the protocol.
	// +kubebuilder:validation:MaxLength=1024
	Message string `json:"message,omitempty"`
}
