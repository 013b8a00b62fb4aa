package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// ArchiveLocation is a bucket or a volume that holds the archive of a chain, and the access to it.
//
// +kubebuilder:validation:XValidation:rule="has(self.claimName) != (has(self.url) && self.url.startsWith('s3://'))",message="set either a url that begins with s3://, or claimName"
// +kubebuilder:validation:XValidation:rule="!has(self.claimName) || !(has(self.endpoint) || has(self.region) || has(self.credentialsSecret) || has(self.caConfigMap))",message="endpoint, region, credentialsSecret and caConfigMap are for a bucket, and not for claimName"
// +kubebuilder:validation:XValidation:rule="has(self.claimName) || has(self.credentialsSecret) || has(self.serviceAccountName)",message="a bucket needs credentialsSecret or serviceAccountName"
type ArchiveLocation struct {
	// url is s3://BUCKET/PREFIX. The bucket must exist, and several chains may share a prefix. With claimName it is a
	// directory directly in the volume. Default there: the volume's root.
	// +kubebuilder:validation:MaxLength=512
	// +kubebuilder:validation:Pattern=`^(s3://[a-z0-9][-a-z0-9._]+(/[-A-Za-z0-9._=/]*)?|/?[A-Za-z0-9][-A-Za-z0-9._]*/?)$`
	URL string `json:"url,omitempty"`

	// endpoint is the address of an S3-compatible server, such as https://minio.example.com:9000, or
	// https://storage.googleapis.com for Google Cloud Storage. Default: Amazon S3.
	// +kubebuilder:validation:MaxLength=300
	// +kubebuilder:validation:Pattern=`^https?://[^/@\s$]+/?$`
	Endpoint string `json:"endpoint,omitempty"`

	// region is the region to try first. If the server names another one for the bucket, that one is used.
	// Default: the region in an endpoint of Amazon, or the one that EKS gives to the pod, or else the server is asked.
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:Pattern=`^[-A-Za-z0-9_]+$`
	Region string `json:"region,omitempty"`

	// credentialsSecret is the name of a Secret, in this namespace, with the keys AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY,
	// and optionally AWS_SESSION_TOKEN.
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$`
	CredentialsSecret string `json:"credentialsSecret,omitempty"`

	// serviceAccountName is a ServiceAccount of this namespace whose AWS role may use the bucket, through IRSA or EKS Pod
	// Identity. The workload identities of Google and Azure do not work: Google Cloud Storage needs an HMAC key in
	// credentialsSecret.
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$`
	ServiceAccountName string `json:"serviceAccountName,omitempty"`

	// caConfigMap is the name of a ConfigMap, in this namespace, whose key "ca.crt" has the endpoint's certificate authority.
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$`
	CAConfigMap string `json:"caConfigMap,omitempty"`

	// claimName is a PersistentVolumeClaim of this namespace that holds the archive instead of a bucket. Its storage should
	// outlive the cluster.
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$`
	ClaimName string `json:"claimName,omitempty"`
}

// BackupSpec declares the continuous backup.
//
// +kubebuilder:validation:XValidation:rule="!(has(self.recipients) && has(self.unencrypted) && self.unencrypted)",message="recipients and unencrypted exclude each other"
// +kubebuilder:validation:XValidation:rule="!has(self.verify) || !has(self.recipients) || has(self.verify.identitySecret)",message="an encrypted backup cannot be verified without verify.identitySecret"
type BackupSpec struct {
	ArchiveLocation `json:",inline"`

	// recipients are the public keys of age for which each object is encrypted. A private chain and the records of desks
	// need them, or unencrypted. A recipient that is added later cannot read older objects.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MaxLength=2048
	// +kubebuilder:validation:items:Pattern=`^age1[a-z0-9]{58,}$`
	// +listType=set
	Recipients []string `json:"recipients,omitempty"`

	// unencrypted allows a backup without recipients if the chain is private, if it has desks, or if the archive has been
	// encrypted so far.
	Unencrypted bool `json:"unencrypted,omitempty"`

	// otherChains is what happens if the location has the archive of another chain, as when a spec is applied again after a
	// disaster. With Refuse, no genesis is made until the location has answered and has no other chain; a chain that exists
	// gets a warning in the status. With Warn, a new chain begins, and gets that warning. Allow is for chains that share a
	// location on purpose. Default Refuse.
	// +kubebuilder:validation:Enum=Warn;Refuse;Allow
	OtherChains string `json:"otherChains,omitempty"`

	// verify executes the backup regularly, in the CronJob "<name>-backup-verify". Only that finds a damaged object or a
	// wrong recipient. The credentials must also allow reading. Default: never.
	Verify *VerifySpec `json:"verify,omitempty"`

	// podTemplate adds to the pods of the writer, of the verification, and of the search for other chains.
	PodTemplate *CompanionTemplate `json:"podTemplate,omitempty"`
}

// The values of [BackupSpec.OtherChains].
const (
	// OtherChainsWarn lets a chain begin beside the archive of another, with a warning.
	OtherChainsWarn = "Warn"
	// OtherChainsRefuse lets a chain begin only at a location that is known to have no other.
	OtherChainsRefuse = "Refuse"
	// OtherChainsAllow ignores other chains.
	OtherChainsAllow = "Allow"
)

// VerifySpec declares the regular verification of the backup.
type VerifySpec struct {
	// schedule in the syntax of cron, in UTC. Default "0 3 * * 0", which is each Sunday.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=100
	Schedule string `json:"schedule,omitempty"`

	// identitySecret is the name of a Secret, in this namespace, whose key "identity" has a private key of age that
	// decrypts the backup. Make one for this purpose, and add its public key to the recipients from the start.
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$`
	IdentitySecret string `json:"identitySecret,omitempty"`

	// since begins each run at the newest snapshot before a date (2026-12-24), a time (2026-12-24T18:00:00Z) or a height,
	// or with "latest" at the newest one. Default: it executes every block.
	// +kubebuilder:validation:MaxLength=40
	// +kubebuilder:validation:Pattern=`^(latest|[1-9][0-9]{0,17}|[0-9]{4}-[0-9]{2}-[0-9]{2}(T[0-9:.]+(Z|[-+][0-9:]+))?)$`
	Since string `json:"since,omitempty"`

	// storage gives each run a volume of its own for the chain's state, which is deleted with its pod. Its default size is
	// spec.storage.size, and its default class is that of the cluster. Default: the state is on the disk of the machine.
	Storage *CompanionStorage `json:"storage,omitempty"`

	// resources replace the requests and limits of each run. Those that are not named are as in spec.backup.podTemplate,
	// or else keep their defaults.
	Resources *CompanionResources `json:"resources,omitempty"`
}

// RestoreSpec names the archive from which empty volumes are filled.
type RestoreSpec struct {
	ArchiveLocation `json:",inline"`

	// genesisHash of the chain, 64 hexadecimal digits. Take it from your own records, and not from the bucket.
	// +kubebuilder:validation:MaxLength=64
	// +kubebuilder:validation:Pattern=`^[0-9a-f]{64}$`
	GenesisHash string `json:"genesisHash"`

	// identitySecret is the name of a Secret, in this namespace, whose key "identity" has the private keys of age that
	// decrypt the archive.
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$`
	IdentitySecret string `json:"identitySecret,omitempty"`

	// since makes the pods begin at the newest snapshot before a date (2026-12-24), a time (2026-12-24T18:00:00Z) or a
	// height. "latest" is the fastest. Default: they execute every block of the archive.
	// +kubebuilder:validation:MaxLength=40
	// +kubebuilder:validation:Pattern=`^(latest|[1-9][0-9]{0,17}|[0-9]{4}-[0-9]{2}-[0-9]{2}(T[0-9:.]+(Z|[-+][0-9:]+))?)$`
	Since string `json:"since,omitempty"`

	// before makes the pods end with the last block before a date (2026-12-24, in UTC), a time (2026-12-24T18:00:00Z) or a
	// height. The recovery then gives up all later blocks. Default: they end with the last block of the archive.
	// +kubebuilder:validation:MaxLength=40
	// +kubebuilder:validation:Pattern=`^([1-9][0-9]{0,17}|[0-9]{4}-[0-9]{2}-[0-9]{2}(T[0-9:.]+(Z|[-+][0-9:]+))?)$`
	Before string `json:"before,omitempty"`

	// rehearsal makes a new network a copy for practice, which may run beside the original. It contacts no outside peer,
	// runs no backup, export or webhook, posts to no chat, is not monitored, and has no Ingress, load balancer or node
	// port. Set it at creation: it is permanent. A payment that is signed in a rehearsal is valid on the real chain.
	Rehearsal bool `json:"rehearsal,omitempty"`

	// trustHash is the hash of a block that the pods must restore. Only a snapshot without a proof needs it.
	// +kubebuilder:validation:MaxLength=64
	// +kubebuilder:validation:Pattern=`^[0-9a-f]{64}$`
	TrustHash string `json:"trustHash,omitempty"`

	// resources replace the requests and limits of the init container that fills a volume. Those that are not named are
	// as in spec.resources.
	Resources *CompanionResources `json:"resources,omitempty"`

	// podTemplate has what the pods need to reach the archive, such as a proxy. They have it only while they restore.
	// Default, except in a rehearsal: that of spec.backup when the restore begins, if both have the same endpoint.
	PodTemplate *RestoreTemplate `json:"podTemplate,omitempty"`
}

// RestoreTemplate adds to the pods that restore. The operator's settings and spec.podTemplate take precedence.
type RestoreTemplate struct {
	// labels to add.
	// +kubebuilder:validation:MaxProperties=32
	Labels map[string]string `json:"labels,omitempty"`

	// annotations to add.
	// +kubebuilder:validation:MaxProperties=32
	Annotations map[string]string `json:"annotations,omitempty"`

	// env are further environment variables of the init container, such as HTTPS_PROXY.
	// +kubebuilder:validation:MaxItems=32
	// +listType=map
	// +listMapKey=name
	Env []EnvVar `json:"env,omitempty"`
}

// Keys in the objects that a backup or a restore names.
const (
	// IdentityKey is in the Secret with the private keys of age.
	IdentityKey = "identity"
	// CAKey is in the ConfigMap of [ArchiveLocation].CAConfigMap.
	CAKey = "ca.crt"
)

// BackupStatus is how far the archive of spec.backup reaches.
type BackupStatus struct {
	// firstHeight is the block from which the archive has every one.
	FirstHeight int64 `json:"firstHeight,omitempty"`

	// height of its last block.
	Height int64 `json:"height,omitempty"`

	// time of that block.
	Time *metav1.Time `json:"time,omitempty"`

	// snapshotHeight is the height of its newest snapshot.
	SnapshotHeight int64 `json:"snapshotHeight,omitempty"`

	// verifiedTime is when a run of spec.backup.verify last succeeded.
	VerifiedTime *metav1.Time `json:"verifiedTime,omitempty"`

	// previous is how far the archive has reached before. It is set only while the archive lacks some of these blocks.
	Previous *BlockRange `json:"previous,omitempty"`

	// id changes with the location and with each recovery. The operator compares only heights of the same id.
	ID string `json:"id,omitempty"`

	// otherChains are the genesis hashes of the other chains at the location, unless spec.backup.otherChains is Allow.
	// +kubebuilder:validation:MaxItems=8
	// +listType=atomic
	OtherChains *[]string `json:"otherChains,omitempty"` // a pointer keeps the released struct comparable

	// warnings are what the writer has found although it stores blocks, such as a second writer.
	// +kubebuilder:validation:MaxItems=8
	// +listType=atomic
	Warnings *[]string `json:"warnings,omitempty"` // a pointer for the same reason
}

// BlockRange is a range of blocks.
type BlockRange struct {
	// firstHeight is that of its first block.
	FirstHeight int64 `json:"firstHeight"`

	// height is that of its last block.
	Height int64 `json:"height"`
}
