// Package layout names everything a local cluster puts on the machine: directories, files, links, cgroups.
//
// There is one cluster a machine, so the names are fixed. That is what makes cleaning up after a killed run possible: nothing
// has to be remembered to be found again.
//
//	/var/lib/posnet-localkube/   State: certificates, configuration, etcd, containers, volumes, logs; gone after down
//	/run/posnet-localkube/       Run:   sockets and process records; short, because a unix socket's path ends at 107 bytes
//	<repo>/.localkube/           Home:  what a user touches: kubeconfig, bin/kubectl
//
// A cluster of several machines has machines/NAME in State and in Run, for what belongs to one worker.
package layout

import (
	"cmp"
	"path/filepath"
)

const (
	// NodeName is the name of the node that has the control plane.
	NodeName = "localkube"
	// HostLink and NodeLink are the two ends of the one link between the machine and the cluster's network namespace.
	// Linux allows 15 bytes.
	HostLink = "posnet-host"
	NodeLink = "posnet-node"
	// Bridge joins the workers to the control plane, in whose network namespace it is. The link of a worker has the
	// worker's name at the bridge, and is NodeLink at the other end.
	Bridge = "machines"
	// ControlPlane is the label and the taint of the node NodeName in a cluster with workers.
	ControlPlane = "node-role.kubernetes.io/control-plane"
	// Cgroup is the cgroup, in every hierarchy, below which the cluster's servers and pods live.
	Cgroup = "posnet-localkube"
	// PauseImage is the first container of every pod.
	PauseImage = "posnet.dev/localkube/pause:1"
	// ClusterDomain is the DNS suffix of the cluster.
	ClusterDomain = "cluster.local"
	// StorageClass is the default class, and Provisioner the name that serves it.
	StorageClass = "local"
	Provisioner  = "posnet.dev/localkube"
)

// Layout holds the directories of one cluster, as one of its machines sees them; all else is derived.
type Layout struct {
	State string // absolute
	Run   string // absolute, short
	Home  string // absolute

	// Worker is the name of the machine, or empty for that of the control plane. Programs, certificates and Home are the
	// same for all machines.
	Worker string `json:",omitempty"`
}

// New returns the layout of the machine's cluster for a repository at repo.
func New(repo string) Layout {
	return Layout{
		State: "/var/lib/posnet-localkube",
		Run:   "/run/posnet-localkube",
		Home:  filepath.Join(repo, ".localkube"),
	}
}

// Of returns the layout of a worker.
func (l Layout) Of(worker string) Layout {
	l.Worker = worker
	return l
}

// own returns the machine's part of a directory of the cluster.
func (l Layout) own(dir string) string {
	if l.Worker == "" {
		return dir
	}
	return filepath.Join(dir, "machines", l.Worker)
}

// Node is the machine's name in Kubernetes.
func (l Layout) Node() string { return cmp.Or(l.Worker, NodeName) }

// Kubelet names the certificate and the key of the machine's kubelet, without their extensions.
func (l Layout) Kubelet() string { return cmp.Or(l.Worker, "kubelet") }

// Disk is the directory of what the machine keeps when it loses power.
func (l Layout) Disk() string { return l.own(l.State) }

// Volatile is the directory of what the machine loses with its power.
func (l Layout) Volatile() string { return l.own(l.Run) }

// Cgroup is the control group below which the machine's servers and pods live.
func (l Layout) Cgroup() string { return filepath.Join(Cgroup, l.Worker) }

// ServersCgroup is the child of Cgroup that holds the servers: cgroup v2 allows no processes in an inner group.
func (l Layout) ServersCgroup() string { return filepath.Join(l.Cgroup(), "servers") }

// Bin is where the binaries of this cluster are linked, by the names they are started by.
func (l Layout) Bin(name string) string { return filepath.Join(l.State, "bin", name) }

// Logs is where the servers' logs are.
func (l Layout) Logs() string { return filepath.Join(l.Disk(), "logs") }

// PKI is the file of a certificate or key.
func (l Layout) PKI(name string) string { return filepath.Join(l.State, "pki", name) }

// Config is the file of a component's configuration.
func (l Layout) Config(name string) string { return filepath.Join(l.Disk(), "config", name) }

// Supervisor is the file that tells the machine's supervisor what to run.
func (l Layout) Supervisor() string { return l.Config("supervisor.json") }

// Pause is the file of PauseImage.
func (l Layout) Pause() string { return filepath.Join(l.State, "tmp", "pause.tar") }

// Log is the file a component writes to.
func (l Layout) Log(name string) string { return filepath.Join(l.Logs(), name+".log") }

// Volumes is where the storage class makes its directories.
func (l Layout) Volumes() string { return filepath.Join(l.Disk(), "volumes") }

// Containerd is the socket of the container runtime.
func (l Layout) Containerd() string { return filepath.Join(l.Volatile(), "containerd.sock") }

// Processes is the record of what the supervisor has started.
func (l Layout) Processes() string { return filepath.Join(l.Volatile(), "processes.json") }

// Plan is the record of the addresses chosen and of the directories made outside State and Run.
func (l Layout) Plan() string { return filepath.Join(l.State, "plan.json") }

// Kubeconfig is the user's way in.
func (l Layout) Kubeconfig() string { return filepath.Join(l.Home, "kubeconfig") }

// Kubectl is a kubectl of the cluster's own version.
func (l Layout) Kubectl() string { return filepath.Join(l.Home, "bin", "kubectl") }

// Bind is a directory the cluster sees in the place of the machine's own.
type Bind struct{ Source, Target string }

// Binds lists the paths that Kubernetes, containerd and the CNI library have compiled in. The servers run in a mount namespace
// of their own in which these are directories of State or Run: the machine's own (another kubelet's, Docker's containerd) are
// neither used nor touched, and every mount vanishes with the last process.
func (l Layout) Binds() []Bind {
	return []Bind{
		{filepath.Join(l.Disk(), "kubelet"), "/var/lib/kubelet"},
		{filepath.Join(l.Disk(), "cni-cache"), "/var/lib/cni"},
		{filepath.Join(l.Disk(), "var-log"), "/var/log"},
		{filepath.Join(l.Volatile(), "containerd"), "/run/containerd"},
		{filepath.Join(l.Volatile(), "netns"), "/run/netns"},
	}
}

// Sysctls are the kernel settings the kubelet insists on. They belong to the whole machine, so a file with the wanted value is
// laid over each in the cluster's mount namespace: the kubelet finds what it wants, and the machine keeps its own.
func Sysctls() map[string]string {
	return map[string]string{
		"/proc/sys/vm/overcommit_memory":      "1",
		"/proc/sys/vm/panic_on_oom":           "0",
		"/proc/sys/kernel/panic":              "10",
		"/proc/sys/kernel/panic_on_oops":      "1",
		"/proc/sys/kernel/keys/root_maxkeys":  "1000000",
		"/proc/sys/kernel/keys/root_maxbytes": "25000000",
	}
}
