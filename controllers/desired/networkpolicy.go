package desired

import (
	"cmp"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/exposure"
)

const (
	dnsPort = 53
	// A policy applies to the port of the pod behind a Service, and the resolver of OpenShift listens on another one.
	openShiftDNSNamespace = "openshift-dns"
	openShiftDNSPort      = 5353
)

// networkPolicy limits who reaches the pods and, if the spec asks for it, where they connect to.
func networkPolicy(in Input) *networkingv1.NetworkPolicy {
	n := in.Network
	policy := &networkingv1.NetworkPolicy{
		APIVersion: "networking.k8s.io/v1", Kind: "NetworkPolicy",
		ObjectMeta: ownedMeta(n, n.Name),
		Spec: networkingv1.NetworkPolicySpec{
			PodSelector: *podSelector(n.Name),
			PolicyTypes: []networkingv1.PolicyType{networkingv1.PolicyTypeIngress},
			Ingress:     ingressRules(n, in.OperatorNamespace),
		},
	}
	if n.Spec.NetworkPolicy.Egress != nil {
		policy.Spec.PolicyTypes = append(policy.Spec.PolicyTypes, networkingv1.PolicyTypeEgress)
		policy.Spec.Egress = append(egressRules(n), restoreEgress(in)...)
	}
	return policy
}

// RestrictsTraffic reports whether the spec limits who reaches the pods, or where they connect to. No pod may then start
// without its NetworkPolicy.
func RestrictsTraffic(n *v1alpha1.PoSNetwork) bool {
	spec := &n.Spec.NetworkPolicy
	return spec.APIFrom != nil || spec.MetricsFrom != nil || spec.Egress != nil
}

// ingressRules open the peer port to the network's pods, the API to its clients, and the private port to the readers
// of metrics. With spec.peering, the peer port also accepts TCP from every address.
func ingressRules(n *v1alpha1.PoSNetwork, operatorNamespace string) []networkingv1.NetworkPolicyIngressRule {
	spec := &n.Spec.NetworkPolicy
	rules := []networkingv1.NetworkPolicyIngressRule{
		{From: ownPods(n), Ports: tcpAndUDP(PeerPort)},
	}

	var openToAll []networkingv1.NetworkPolicyPort
	if spec.APIFrom == nil {
		openToAll = tcp(APIPort)
	} else {
		rules = append(rules, networkingv1.NetworkPolicyIngressRule{From: apiClients(n, operatorNamespace), Ports: tcp(APIPort)})
	}
	if n.Spec.Peering != nil {
		openToAll = append(openToAll, tcp(PeerPort)...)
	}
	if len(openToAll) > 0 { // a rule without ports would open every port
		rules = append(rules, networkingv1.NetworkPolicyIngressRule{Ports: openToAll})
	}

	metricsReaders := []networkingv1.NetworkPolicyPeer{{NamespaceSelector: cmp.Or(spec.MetricsFrom, &metav1.LabelSelector{})}}
	return append(rules, networkingv1.NetworkPolicyIngressRule{From: metricsReaders, Ports: tcp(PrivatePort)})
}

// apiClients are those of spec.networkPolicy.apiFrom, and those without which the network cannot run: its pods find
// each other through the API, and the operator observes them there.
func apiClients(n *v1alpha1.PoSNetwork, operatorNamespace string) []networkingv1.NetworkPolicyPeer {
	clients := append(ownPods(n), operatorPods(operatorNamespace)...)
	return append(clients, policyPeers(*n.Spec.NetworkPolicy.APIFrom)...)
}

// operatorPods is empty for an operator outside the cluster.
func operatorPods(namespace string) []networkingv1.NetworkPolicyPeer {
	if namespace == "" {
		return nil
	}
	return []networkingv1.NetworkPolicyPeer{{
		NamespaceSelector: &metav1.LabelSelector{MatchLabels: map[string]string{corev1.LabelMetadataName: namespace}},
		PodSelector:       &metav1.LabelSelector{MatchLabels: map[string]string{nameLabel: appName, componentLabel: "operator"}},
	}}
}

func dnsRules() []networkingv1.NetworkPolicyEgressRule {
	openShiftDNS := &metav1.LabelSelector{MatchLabels: map[string]string{corev1.LabelMetadataName: openShiftDNSNamespace}}
	return []networkingv1.NetworkPolicyEgressRule{
		{Ports: tcpAndUDP(dnsPort)}, // the resolver's address differs between clusters, and can be that of the machine
		{To: []networkingv1.NetworkPolicyPeer{{NamespaceSelector: openShiftDNS}}, Ports: tcpAndUDP(openShiftDNSPort)},
	}
}

// outsideEgress allows all of TCP: a policy cannot name the host of an outside system, and a Service may map its port
// to another.
func outsideEgress() networkingv1.NetworkPolicyEgressRule {
	return networkingv1.NetworkPolicyEgressRule{Ports: []networkingv1.NetworkPolicyPort{{Protocol: new(corev1.ProtocolTCP)}}}
}

// egressRules allow DNS, the network's own pods, and the nodes of other owners.
func egressRules(n *v1alpha1.PoSNetwork) []networkingv1.NetworkPolicyEgressRule {
	own := networkingv1.NetworkPolicyEgressRule{To: ownPods(n), Ports: append(tcpAndUDP(PeerPort), tcp(APIPort)...)}
	rules := append(dnsRules(), own)

	// Other owners choose their own ports.
	peers := n.Spec.NetworkPolicy.Egress.Peers
	shared := n.Spec.Join != nil || n.Spec.Peering != nil
	if shared || len(peers) > 0 {
		rules = append(rules, networkingv1.NetworkPolicyEgressRule{
			To:    policyPeers(peers),
			Ports: []networkingv1.NetworkPolicyPort{{Protocol: new(corev1.ProtocolTCP)}, {Protocol: new(corev1.ProtocolUDP)}},
		})
	}
	return rules
}

func ownPods(n *v1alpha1.PoSNetwork) []networkingv1.NetworkPolicyPeer {
	return []networkingv1.NetworkPolicyPeer{{PodSelector: podSelector(n.Name)}}
}

func policyPeers(peers []v1alpha1.PolicyPeer) (list []networkingv1.NetworkPolicyPeer) {
	for _, p := range peers {
		peer := networkingv1.NetworkPolicyPeer{NamespaceSelector: p.NamespaceSelector, PodSelector: p.PodSelector}
		if p.IPBlock != nil {
			peer.IPBlock = &networkingv1.IPBlock{CIDR: exposure.Masked(p.IPBlock.CIDR)}
		}
		list = append(list, peer)
	}
	return list
}

func tcp(port int32) []networkingv1.NetworkPolicyPort {
	return []networkingv1.NetworkPolicyPort{{Protocol: new(corev1.ProtocolTCP), Port: new(intstr.FromInt32(port))}}
}

func tcpAndUDP(port int32) []networkingv1.NetworkPolicyPort {
	udp := networkingv1.NetworkPolicyPort{Protocol: new(corev1.ProtocolUDP), Port: new(intstr.FromInt32(port))}
	return append(tcp(port), udp)
}
