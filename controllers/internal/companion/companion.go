// Package companion runs the programs that a network has beside its nodes, such as its exporters and the writer of its backup.
//
// A companion is a client of the API in a pod of its own, so that credentials of outside systems stay away from the keys
// of validators. A feature describes it in a [Spec]; [Runner.Run] applies its objects and reports its [State]. It
// consists of:
//
//	ConfigMap      NETWORK-NAME-files    its files, and the record that it exists
//	Secret         NETWORK-NAME-reader   its connection directory, if the API has tokens or TLS
//	NetworkPolicy  NETWORK-NAME          who reaches it, and what it reaches
//	NetworkPolicy  NETWORK-NAME-nodes    its access to the API, if the spec limits that
//	Service        NETWORK-NAME          if it has a port
//	Ingress        NETWORK-NAME          if that port is exposed
//	Deployment     NETWORK-NAME          or a CronJob, if it has a schedule, or a Pod, if it runs once
//
// The ConfigMap is written first and deleted last. [Runner.RemoveOthers] looks only for these in the cache, so a network
// without companions costs no request, and needs no right to Deployments and CronJobs. What must outlive a companion is
// its [Data].
//
// A Deployment or a CronJob that works keeps its template while the declared pod cannot start. The other objects are
// applied all the same, and [Spec].Stopped always takes effect. A Deployment that works also keeps its image and its
// choice of machines while those of the nodes are [Runner].Untried. Any Deployment keeps its image with [Spec].KeepsImage.
//
// A platform may add containers to a pod. Only the companion's own counts, which has its name; see sidecars.go.
//
// Each feature derives its status from the State by its own rules. The features share the time limits, the [Timer] that
// measures them, and the [Summary] of several companions in one condition.
package companion

import (
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/preflight"
	"github.com/posnet/posnet/pkg/program/termination"
)

// FilesDir is where a pod finds [Spec].Files.
const FilesDir = "/etc/posnet/files"

// Spec describes a companion. All objects that it names are in the network's namespace.
type Spec struct {
	// Name is its component, such as "backup". With a Schedule, [ObjectName] may have at most [MaxScheduledName] characters.
	Name string
	// Invalid is why its program would refuse Args, with the remedy; empty if no reason is known. No such pod is started.
	Invalid string
	// Args are those of posnet. Pass a text of the owner through [Literal].
	Args    []string
	Env     []corev1.EnvVar
	Volumes []corev1.Volume
	Mounts  []corev1.VolumeMount
	// Rereads means that the program follows the Secrets and ConfigMaps of Volumes. Otherwise their change restarts it.
	Rereads bool
	// Files are mounted in [FilesDir]. A change restarts a Deployment, and does not rewrite a CronJob.
	Files map[string]string
	// ServiceAccount is empty for that of the nodes, which has no rights. Its token for the Kubernetes API is not mounted.
	ServiceAccount string
	Resources      Resources
	// Template is what the owner adds to the pod; it may be nil.
	Template *v1alpha1.CompanionTemplate
	// OwnResources take precedence over those of a Template that several companions share; they may be nil.
	OwnResources *v1alpha1.CompanionResources

	// ReadsAPI gives it --node and a connection directory, and admits it to the API of the nodes.
	ReadsAPI bool
	// Submits gives it a token with which it may submit transactions, instead of a read-only one.
	Submits bool
	// Desks are listed in its connection directory, each with a read-only token.
	Desks []Desk
	// MetricsPort names the port [desired.PrivatePort], at which it serves /metrics, /healthz and /readyz; empty: none.
	// With one, it gets --metrics-address and --log-format.
	MetricsPort string
	// Metrics are those that Datadog collects, without "posnet_" and "_total".
	Metrics []string
	// Port is where it serves HTTP behind a Service; 0: nowhere. It is open to those who may reach the API.
	Port int32
	// ServiceAnnotations are added to that Service.
	ServiceAnnotations map[string]string
	// Ingress exposes that Service; it may be nil.
	Ingress *v1alpha1.IngressSpec

	// Schedule, in the syntax of cron, makes it a CronJob.
	Schedule string
	// Once makes it a Pod that is restarted until its program succeeds. A change of what it reads replaces that Pod.
	Once bool
	// Beside names a companion on whose machine it must run, as to share a ReadWriteOnce claim.
	Beside string
	// Stopped keeps its objects, and starts no pod.
	Stopped bool
	// KeepsImage leaves an existing Deployment the image that it has, instead of that of the nodes.
	KeepsImage bool
}

// Desk is an approval desk that a companion reads.
type Desk struct {
	Name, URL string
	// TokenSecret has the tokens of its users.
	TokenSecret string
}

// MaxScheduledName is the longest name that Kubernetes accepts for a CronJob.
const MaxScheduledName = 52

// Resources are what a companion requests by default. It has the limits of a node, unless MemoryLimit is set.
type Resources struct {
	CPU, Memory, MemoryLimit resource.Quantity
}

// State is how a companion runs. Its texts are for the owner of the network.
type State struct {
	// Problem is why it does not run as declared, and will not unless someone acts.
	Problem string
	// Reason has the code of Problem, if that is the end of a program that has given one.
	Reason termination.Reason
	// Waits is why it does not run yet.
	Waits string
	// Host is the IP address of a running pod that has the present Spec and Secrets; empty if there is none.
	Host string
	// Ready means that the container of that pod passes its readiness probe.
	Ready bool
	// KeptImage is the image that it has instead of that of the nodes, because of [Spec].KeepsImage; otherwise empty.
	KeptImage string

	// Done means that a companion with [Spec].Once has succeeded. Output is then what it has written to [OutputFile].
	Done   bool
	Output string

	// The following fields are set only with a schedule.

	// Since is when the CronJob was created, and Succeeded when a run last succeeded. A zero time is unknown.
	Since, Succeeded time.Time
	// Failure is why the last run has failed; empty if it has not.
	Failure string

	// neverStarted means that Problem is about a pod that has been pending for long.
	neverStarted bool
}

// Cluster is the access to the objects in the namespace of one network.
type Cluster interface {
	// Apply writes an object if it differs, and refuses one of that name that is not the network's.
	Apply(ctx context.Context, o desired.Object) error
	// Remove deletes the object of that kind and name, if it exists and is the network's.
	Remove(ctx context.Context, o client.Object) error
	// Delete fails if the object has changed since it was read.
	Delete(ctx context.Context, o client.Object) error
	// Patch writes the difference between two versions of an object, if there is one.
	Patch(ctx context.Context, old, next client.Object) error
	// Get reads an object from the API server.
	Get(ctx context.Context, name string, into client.Object) (found bool, err error)
	// List finds objects that the operator has labelled.
	List(ctx context.Context, labels map[string]string, into client.ObjectList) error
	// Resolve reads an object to which a pod refers.
	Resolve(ctx context.Context, ref preflight.Reference) (preflight.Object, error)
}

// Runner runs the companions of a network, during one reconcile. It writes nothing while the network is paused.
type Runner struct {
	Cluster Cluster
	// LastWarning returns the newest warning event about an object, or an empty message. It is asked only about Jobs.
	LastWarning func(ctx context.Context, about types.UID, reason string) (message string, at time.Time, err error)
	// Nodes is what the pods of the nodes are made from.
	Nodes desired.Input
	// Untried means that no node has started as Nodes declares. Its image or its choice of machines may be mistyped.
	Untried bool
	// Pods is how many nodes the network has, also while it is stopped.
	Pods int32
	// TokenSecret is the Secret with the tokens that the nodes accept; empty if they require none.
	TokenSecret string
	// Endpoint is how the API is reached. While it is nil, a companion keeps the one that it has.
	Endpoint *desired.Endpoint
	Now      time.Time

	declared []string // the names of those that have run
}

// ObjectName is the name of a companion's Deployment or CronJob.
func ObjectName(network, name string) string { return network + "-" + name }

// FilesName is the name of the ConfigMap with a companion's files.
func FilesName(network, name string) string { return ObjectName(network, name) + "-files" }

func readerName(network, name string) string { return ObjectName(network, name) + "-reader" }

func accessName(network, name string) string { return ObjectName(network, name) + "-nodes" }
