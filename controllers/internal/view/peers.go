package view

import (
	"cmp"
	"maps"
	"net"
	"slices"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/lists"
)

// Peers is where other owners reach the pods, and whether they are connected.
type Peers struct {
	*Cluster
	validators      *Validators
	chain           *Chain
	PeeringServices map[int32]*corev1.Service
	PodIDs          desired.PodIDs
}

// Peers returns that part of the observation, as it is now.
func (o *Observation) Peers() *Peers {
	return &Peers{
		Cluster:         o.Cluster(),
		validators:      o.Validators(),
		chain:           o.Chain,
		PeeringServices: o.PeeringServices,
		PodIDs:          o.PodIDs,
	}
}

const (
	// admissionTimeout is how long the pods of a private network may take to connect to another owner.
	admissionTimeout = 15 * time.Second
	// MaxNamedPods is how many peer ids fit into a message.
	MaxNamedPods = 10
)

// AwaitsAdmission reports whether the pods of a shared chain need to be guests, and have had time to connect in vain.
func (ps *Peers) AwaitsAdmission(now time.Time) bool {
	hearsQuorum := ps.chain != nil && ps.chain.SeesQuorum()
	member := slices.ContainsFunc(ps.Pods.WithGenesis(), func(v *Pod) bool { return v.Node.Validator })
	if !ps.validators.Shared() || ps.Genesis == nil || len(ps.PodIDs) == 0 || hearsQuorum || member {
		return false
	}

	connected := func(v *Pod) bool {
		downloads := v.JoinsBySnapshot() && v.Peers == nil && !v.seeksSnapshot()
		return downloads || len(ps.ForeignPeers(v)) > 0
	}
	triedInVain := func(v *Pod) bool {
		age := min(now.Sub(v.Pod.CreationTimestamp.Time), now.Sub(ps.Genesis.ConfigMap.CreationTimestamp.Time))
		return age >= admissionTimeout && (v.Peers != nil || v.seeksSnapshot())
	}
	return !slices.ContainsFunc(ps.Pods, connected) && slices.ContainsFunc(ps.Pods, triedInVain)
}

// ForeignPeers are the known peers of a pod, apart from the other pods of the network.
func (ps *Peers) ForeignPeers(v *Pod) []chainclient.Peer {
	if v.Peers == nil {
		return nil
	}
	own := slices.Collect(maps.Values(ps.PodIDs))
	return lists.Filter(*v.Peers, func(p chainclient.Peer) bool { return !slices.Contains(own, p.ID) })
}

// Announced is the HOST:PORT at which other owners reach a pod; empty while it has none.
func (ps *Peers) Announced(ordinal int32) string {
	want, s := ps.Network.Spec.Peering, ps.PeeringServices[ordinal]
	if want == nil || s == nil || string(s.Spec.Type) != want.Type || len(s.Spec.Ports) == 0 {
		return ""
	}
	host, port := desired.WithOrdinal(want.Host, ordinal), s.Spec.Ports[0].NodePort
	if s.Spec.Type == corev1.ServiceTypeLoadBalancer {
		host, port = cmp.Or(host, BalancerAddress(s)), s.Spec.Ports[0].Port
	}
	if host == "" || port == 0 {
		return ""
	}
	return net.JoinHostPort(host, strconv.Itoa(int(port)))
}

// BalancerAddress is the host name or IP address of a Service's load balancer; empty while it has none.
func BalancerAddress(s *corev1.Service) string {
	if list := s.Status.LoadBalancer.Ingress; len(list) > 0 {
		return cmp.Or(list[0].Hostname, list[0].IP)
	}
	return ""
}
