// Package exposure compares what two specs open to outsiders, so that an address can wait for its protection.
package exposure

import (
	"cmp"
	"maps"
	"net/netip"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	netutils "k8s.io/utils/net"

	"github.com/posnet/posnet/api/v1alpha1"
)

// Annotation on the live ConfigMap is the [Exposure] that is applied. It outlives a Service that is deleted.
const Annotation = v1alpha1.Group + "/exposure"

// nobody is a range from which no client comes. An empty list of ranges would admit all.
const nobody = "127.0.0.1/32"

// Exposure is the part of a spec that decides who reaches the nodes.
type Exposure struct {
	Service v1alpha1.ServiceSpec  `json:"service,omitzero"`
	Ingress *v1alpha1.IngressSpec `json:"ingress,omitempty"`
	Peering *v1alpha1.PeeringSpec `json:"peering,omitempty"`
	// NoPolicy and APIFrom are those of spec.networkPolicy.
	NoPolicy bool                   `json:"noPolicy,omitempty"`
	APIFrom  *[]v1alpha1.PolicyPeer `json:"apiFrom,omitempty"`
}

// Of returns that of a network's spec.
func Of(n *v1alpha1.PoSNetwork) Exposure {
	s := &n.Spec
	return Exposure{
		Service: s.Service, Ingress: s.API.Ingress, Peering: s.Peering,
		NoPolicy: s.NetworkPolicy.Enabled != nil && !*s.NetworkPolicy.Enabled, APIFrom: s.NetworkPolicy.APIFrom,
	}
}

// Into returns a copy of a network that has this exposure.
func (e Exposure) Into(n *v1alpha1.PoSNetwork) *v1alpha1.PoSNetwork {
	n = n.DeepCopy()
	s := &n.Spec
	s.Service, s.API.Ingress, s.Peering = e.Service, e.Ingress, e.Peering
	s.NetworkPolicy.Enabled, s.NetworkPolicy.APIFrom = new(!e.NoPolicy), e.APIFrom
	return n
}

// IsExternal reports whether it has an address outside the cluster.
func (e Exposure) IsExternal() bool {
	return reach(e.Service.Type) > 0 || e.Ingress != nil || e.Peering != nil
}

// Differences are the fields of the spec in which two exposures differ.
func (e Exposure) Differences(other Exposure) (fields []string) {
	differs := func(field string, a, b any) {
		if !equality.Semantic.DeepEqual(a, b) {
			fields = append(fields, field)
		}
	}
	differs("spec.service", e.Service, other.Service)
	differs("spec.api.ingress", e.Ingress, other.Ingress)
	differs("spec.peering", e.Peering, other.Peering)
	differs("spec.networkPolicy", []any{e.NoPolicy, e.APIFrom}, []any{other.NoPolicy, other.APIFrom})
	return fields
}

// Within returns e without all that lets in someone whom limit keeps out. Annotations stay those of limit: they may be what
// makes a load balancer internal, or an Ingress ask for a password.
func (e Exposure) Within(limit Exposure) Exposure {
	within := Exposure{
		Service: serviceWithin(e.Service, limit.Service), NoPolicy: e.NoPolicy && limit.NoPolicy, APIFrom: e.APIFrom,
	}
	if !limit.NoPolicy {
		within.APIFrom = clientsWithin(e.APIFrom, limit.APIFrom)
	}

	if e.Ingress != nil && limit.Ingress != nil {
		within.Ingress = limit.Ingress.DeepCopy()
		within.Ingress.TLSSecretName = cmp.Or(e.Ingress.TLSSecretName, limit.Ingress.TLSSecretName)
	}
	if e.Peering != nil && limit.Peering != nil {
		within.Peering = peeringWithin(*e.Peering, limit.Peering)
	}
	return within
}

// reach orders the types of Services. A load balancer has node ports too.
func reach(serviceType string) int {
	return slices.Index([]corev1.ServiceType{corev1.ServiceTypeNodePort, corev1.ServiceTypeLoadBalancer}, corev1.ServiceType(serviceType)) + 1
}

func serviceWithin(s, limit v1alpha1.ServiceSpec) v1alpha1.ServiceSpec {
	switch {
	case reach(s.Type) > reach(limit.Type):
		return limit
	case s.Type == string(corev1.ServiceTypeLoadBalancer):
		s.Annotations = maps.Clone(limit.Annotations)
		s.LoadBalancerSourceRanges = rangesWithin(s.LoadBalancerSourceRanges, limit.LoadBalancerSourceRanges)
	}
	return s
}

func peeringWithin(p v1alpha1.PeeringSpec, limit *v1alpha1.PeeringSpec) *v1alpha1.PeeringSpec {
	pods := PeeringPods(&p)
	switch {
	case reach(p.Type) > reach(limit.Type):
		p = *limit
	case p.Type == string(corev1.ServiceTypeLoadBalancer):
		p.Annotations, p.Services = maps.Clone(limit.Annotations), slices.Clone(limit.Services)
		p.LoadBalancerSourceRanges = rangesWithin(p.LoadBalancerSourceRanges, limit.LoadBalancerSourceRanges)
	}
	if least := min(pods, PeeringPods(limit)); least != PeeringPods(&p) {
		p.Pods = least
	}
	return &p
}

// PeeringPods is for how many pods spec.peering asks.
func PeeringPods(p *v1alpha1.PeeringSpec) int32 { return cmp.Or(p.Pods, 2) }

// rangesWithin takes an empty list for all addresses.
func rangesWithin(ranges, limit []string) []string {
	switch {
	case len(limit) == 0:
		return ranges
	case len(ranges) == 0:
		return limit
	}
	if both := intersect(ranges, limit, includesRange); len(both) > 0 {
		return both
	}
	return []string{nobody}
}

// clientsWithin takes nil for all clients. Two selectors count as different unless they are equal.
func clientsWithin(clients, limit *[]v1alpha1.PolicyPeer) *[]v1alpha1.PolicyPeer {
	if clients == nil || limit == nil {
		return cmp.Or(clients, limit)
	}
	return new(intersect(*clients, *limit, func(outer, inner v1alpha1.PolicyPeer) bool {
		if outer.IPBlock != nil && inner.IPBlock != nil {
			return includesRange(outer.IPBlock.CIDR, inner.IPBlock.CIDR)
		}
		return equality.Semantic.DeepEqual(outer, inner)
	}))
}

// intersect returns what both lists cover, of which any two entries are either disjoint, or one includes the other.
func intersect[T any](list, limit []T, includes func(outer, inner T) bool) []T {
	both := []T{} // in JSON, null would mean all
	for _, entry := range list {
		if slices.ContainsFunc(limit, func(outer T) bool { return includes(outer, entry) }) {
			both = append(both, entry)
			continue
		}
		for _, inner := range limit {
			if includes(entry, inner) {
				both = append(both, inner)
			}
		}
	}
	return both
}

func includesRange(outer, inner string) bool {
	a, errA := netip.ParsePrefix(Masked(outer))
	b, errB := netip.ParsePrefix(Masked(inner))
	return errA == nil && errB == nil && a.Bits() <= b.Bits() && a.Contains(b.Addr())
}

// Masked returns a range without host bits and leading zeros. The CRD accepts both, and from Kubernetes 1.36 on, a Service or a
// NetworkPolicy does not: its earlier version would stay, which may admit everyone.
func Masked(cidr string) string {
	_, network, err := netutils.ParseCIDRSloppy(cidr)
	if err != nil {
		return cidr // the API server says what is wrong
	}
	return network.String()
}
