package desired

import (
	"cmp"
	"maps"
	"strconv"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/exposure"
)

// peerService is the headless Service of all validator pods, ready or not: a node needs its peers to become ready.
func peerService(n *v1alpha1.PoSNetwork) *corev1.Service {
	return service(n, PeerServiceName(n.Name), corev1.ServiceSpec{
		ClusterIP:                corev1.ClusterIPNone,
		PublishNotReadyAddresses: true,
		Ports: []corev1.ServicePort{
			port("api", corev1.ProtocolTCP, APIPort),
			port("p2p", corev1.ProtocolTCP, PeerPort),
			port("p2p-quic", corev1.ProtocolUDP, PeerPort),
		},
	})
}

// bootstrapService has one stable address that leads to any pod, ready or not, which a starting node asks for its peers. DNS
// caches the addresses of the headless service for half a minute, and a restart changes them.
func bootstrapService(n *v1alpha1.PoSNetwork) *corev1.Service {
	return service(n, BootstrapServiceName(n.Name), corev1.ServiceSpec{
		Type:                     corev1.ServiceTypeClusterIP,
		PublishNotReadyAddresses: true,
		Ports:                    []corev1.ServicePort{port("api", corev1.ProtocolTCP, APIPort)},
	})
}

// apiService is the Service of the HTTP API. It leads to the ready pods, or to [Input].ReaderInHalt.
func apiService(in Input) *corev1.Service {
	n := in.Network
	s := service(n, APIServiceName(n.Name), corev1.ServiceSpec{
		Type:  corev1.ServiceType(cmp.Or(n.Spec.Service.Type, "ClusterIP")),
		Ports: []corev1.ServicePort{port("api", corev1.ProtocolTCP, APIPort)},
	})
	s.Spec.ExternalTrafficPolicy = corev1.ServiceExternalTrafficPolicy(n.Spec.Service.ExternalTrafficPolicy)
	setLoadBalancerOptions(s, n.Spec.Service.LoadBalancerOptions)
	maps.Copy(s.Annotations, n.Spec.Service.Annotations)
	SetAppProtocol(s, in.PlainHTTP)
	LeadToReader(s, in.ReaderInHalt)
	return s
}

// LeadToReader makes a Service lead to one pod, ready or not. An empty name changes nothing.
func LeadToReader(s *corev1.Service, pod string) {
	if pod != "" {
		s.Spec.Selector[appsv1.StatefulSetPodNameLabel] = pod
		s.Spec.PublishNotReadyAddresses = true
	}
}

func setLoadBalancerOptions(s *corev1.Service, options v1alpha1.LoadBalancerOptions) {
	for _, cidr := range options.LoadBalancerSourceRanges {
		s.Spec.LoadBalancerSourceRanges = append(s.Spec.LoadBalancerSourceRanges, exposure.Masked(cidr))
	}
	if options.LoadBalancerClass != "" {
		s.Spec.LoadBalancerClass = &options.LoadBalancerClass
	}
}

// PeeringService leads other owners to one pod, ready or not: it may need them to become ready. It has no UDP port, because some load
// balancers cannot share a port between two protocols.
func PeeringService(n *v1alpha1.PoSNetwork, ordinal int32) *corev1.Service {
	s := service(n, PeeringName(n.Name, ordinal), corev1.ServiceSpec{
		Type:                     corev1.ServiceType(n.Spec.Peering.Type),
		ExternalTrafficPolicy:    corev1.ServiceExternalTrafficPolicy(n.Spec.Peering.ExternalTrafficPolicy),
		PublishNotReadyAddresses: true,
		Ports:                    []corev1.ServicePort{port("p2p", corev1.ProtocolTCP, PeerPort)},
	})
	s.Spec.Selector[appsv1.StatefulSetPodNameLabel] = PodName(n.Name, ordinal)
	setLoadBalancerOptions(s, n.Spec.Peering.LoadBalancerOptions)
	//arch:orderless it fills a map
	for key, value := range n.Spec.Peering.Annotations {
		s.Annotations[key] = WithOrdinal(value, ordinal)
	}
	if fixed := n.Spec.Peering.Services; int(ordinal) < len(fixed) {
		fixAddress(s, fixed[ordinal])
	}
	return s
}

// fixAddress applies an entry of spec.peering.services.
func fixAddress(s *corev1.Service, fixed v1alpha1.PeeringServiceSpec) {
	maps.Copy(s.Annotations, fixed.Annotations)
	p2p := &s.Spec.Ports[0]
	if s.Spec.Type == corev1.ServiceTypeNodePort {
		p2p.NodePort = fixed.Port
		return
	}
	p2p.Port = cmp.Or(fixed.Port, PeerPort)
	s.Spec.LoadBalancerIP = fixed.LoadBalancerIP
}

// WithOrdinal fills the placeholder in a value of spec.peering.
func WithOrdinal(text string, ordinal int32) string {
	return strings.ReplaceAll(text, "{ordinal}", strconv.Itoa(int(ordinal)))
}

func service(n *v1alpha1.PoSNetwork, name string, spec corev1.ServiceSpec) *corev1.Service {
	spec.Selector = SelectorLabels(n.Name)
	return &corev1.Service{APIVersion: "v1", Kind: "Service", ObjectMeta: ownedMeta(n, name), Spec: spec}
}

func port(name string, protocol corev1.Protocol, number int32) corev1.ServicePort {
	return corev1.ServicePort{Name: name, Protocol: protocol, Port: number, TargetPort: intstr.FromString(name)}
}

func apiIngress(in Input, want *v1alpha1.IngressSpec) *networkingv1.Ingress {
	n := in.Network
	meta := ownedMeta(n, APIServiceName(n.Name))
	if in.PlainHTTP == PlainHTTPLocal {
		maps.Copy(meta.Annotations, HTTPSBackendAnnotations(n))
	}
	return Ingress(meta, "api", want)
}

// Ingress leads to a port of the Service that has the name in meta.
func Ingress(meta metav1.ObjectMeta, portName string, want *v1alpha1.IngressSpec) *networkingv1.Ingress {
	meta.Annotations = merged(meta.Annotations, want.Annotations)
	out := &networkingv1.Ingress{
		APIVersion: "networking.k8s.io/v1", Kind: "Ingress",
		ObjectMeta: meta,
		Spec: networkingv1.IngressSpec{Rules: []networkingv1.IngressRule{{
			Host: want.Host,
			HTTP: &networkingv1.HTTPIngressRuleValue{Paths: []networkingv1.HTTPIngressPath{{
				Path: "/", PathType: new(networkingv1.PathTypePrefix),
				Backend: networkingv1.IngressBackend{Service: &networkingv1.IngressServiceBackend{
					Name: meta.Name, Port: networkingv1.ServiceBackendPort{Name: portName},
				}},
			}}},
		}}},
	}
	if want.ClassName != "" {
		out.Spec.IngressClassName = &want.ClassName
	}
	if want.TLSSecretName != "" {
		out.Spec.TLS = []networkingv1.IngressTLS{{Hosts: []string{want.Host}, SecretName: want.TLSSecretName}}
	}
	return out
}

// DisruptionBudget allows as many evictions at once as the chain can bear. Unhealthy pods may always be evicted: they do not
// vote, and keeping them would block the drain of a broken machine.
func DisruptionBudget(in Input) *policyv1.PodDisruptionBudget {
	n := in.Network
	maxUnavailable, unhealthy := in.MaxUnavailable, policyv1.AlwaysAllow
	if in.NoEvictions {
		maxUnavailable, unhealthy = 0, policyv1.IfHealthyBudget
	}
	return &policyv1.PodDisruptionBudget{
		APIVersion: "policy/v1", Kind: "PodDisruptionBudget",
		ObjectMeta: ownedMeta(n, n.Name),
		Spec: policyv1.PodDisruptionBudgetSpec{
			MaxUnavailable:             new(intstr.FromInt32(maxUnavailable)),
			Selector:                   podSelector(n.Name),
			UnhealthyPodEvictionPolicy: &unhealthy,
		},
	}
}
