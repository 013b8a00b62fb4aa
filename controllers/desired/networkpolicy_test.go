package desired_test

import (
	"net/netip"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/posnet/posnet/controllers/desired"
)

// endpoint is the other end of a connection of a validator pod: a pod, or an address outside the cluster.
type endpoint struct {
	namespace string
	labels    map[string]string
	address   string
}

var (
	operatorLabels = map[string]string{"app.kubernetes.io/name": "posnet", "app.kubernetes.io/component": "operator"}

	endpoints = map[string]endpoint{
		"own":       {namespace: "default", labels: desired.SelectorLabels("demo")},
		"neighbour": {namespace: "default", labels: desired.SelectorLabels("other")},
		"operator":  {namespace: "posnet-system", labels: operatorLabels},
		"impostor":  {namespace: "other", labels: operatorLabels},
		"resolver":  {namespace: "openshift-dns"},
		"shop":      {namespace: "shop"},
		"partner":   {address: "203.0.113.7"},
		"stranger":  {address: "198.51.100.1"},
	}
	everyone = []string{"impostor", "neighbour", "operator", "own", "partner", "resolver", "shop", "stranger"}
)

// selectedBy follows the Kubernetes documentation of a NetworkPolicyPeer.
func (e endpoint) selectedBy(peer networkingv1.NetworkPolicyPeer) bool {
	matches := func(s *metav1.LabelSelector, set labels.Set) bool {
		selector, err := metav1.LabelSelectorAsSelector(s)
		return err == nil && selector.Matches(set)
	}
	switch {
	case peer.IPBlock != nil:
		return e.address != "" && netip.MustParsePrefix(peer.IPBlock.CIDR).Contains(netip.MustParseAddr(e.address))
	case e.address != "", peer.PodSelector != nil && !matches(peer.PodSelector, e.labels):
		return false
	case peer.NamespaceSelector == nil:
		return e.namespace == "default"
	}
	return matches(peer.NamespaceSelector, labels.Set{corev1.LabelMetadataName: e.namespace})
}

// allowed lists the endpoints that a spec's policy allows at a TCP port, in a namespace that denies all other traffic.
func allowed(t *testing.T, spec string, direction networkingv1.PolicyType, port int) (names []string) {
	t.Helper()
	in := input(network(t, "demo", spec))
	in.OperatorNamespace = "posnet-system"
	in.Restore = in.Network.Spec.Restore != nil
	objects, err := allObjects(in)
	if err != nil {
		t.Fatal(err)
	}

	rule := func(peers []networkingv1.NetworkPolicyPeer, ports []networkingv1.NetworkPolicyPort) {
		hasPort := len(ports) == 0 || slices.ContainsFunc(ports, func(p networkingv1.NetworkPolicyPort) bool {
			return *p.Protocol == corev1.ProtocolTCP && (p.Port == nil || p.Port.IntValue() == port)
		})
		for name, e := range endpoints {
			if hasPort && (len(peers) == 0 || slices.ContainsFunc(peers, e.selectedBy)) {
				names = append(names, name)
			}
		}
	}
	for _, object := range objects {
		policy, ok := object.(*networkingv1.NetworkPolicy)
		switch {
		case !ok || !slices.Contains(policy.Spec.PolicyTypes, direction):
		case direction == networkingv1.PolicyTypeIngress:
			for _, r := range policy.Spec.Ingress {
				rule(r.From, r.Ports)
			}
		default:
			for _, r := range policy.Spec.Egress {
				rule(r.To, r.Ports)
			}
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

func TestTheNetworkPolicyAllowsWhatTheSpecSays(t *testing.T) {
	t.Parallel()
	const (
		in, out = networkingv1.PolicyTypeIngress, networkingv1.PolicyTypeEgress
		shop    = `{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: shop}}}`
		partner = `{ipBlock: {cidr: 203.0.113.0/24}}`
		peering = `peering: {type: LoadBalancer}, `
		joins   = `join: {invitation: acme}, `
	)
	for _, c := range []struct {
		spec      string
		direction networkingv1.PolicyType
		port      int
		want      []string
	}{
		{``, in, 8050, everyone},
		{`networkPolicy: {apiFrom: []}`, in, 8050, []string{"operator", "own"}},
		{`networkPolicy: {apiFrom: []}`, in, 8010, []string{"own"}},
		{`networkPolicy: {apiFrom: [` + shop + `, ` + partner + `]}`, in, 8050, []string{"operator", "own", "partner", "shop"}},
		{peering + `networkPolicy: {apiFrom: []}`, in, 8050, []string{"operator", "own"}},
		{peering + `networkPolicy: {apiFrom: []}`, in, 8010, everyone},

		{`networkPolicy: {egress: {}}`, out, 53, everyone},
		{`networkPolicy: {egress: {}}`, out, 5353, []string{"resolver"}},
		{`networkPolicy: {egress: {}}`, out, 8010, []string{"own"}},
		{`networkPolicy: {egress: {}}`, out, 8050, []string{"own"}},
		{`networkPolicy: {egress: {}}`, out, 443, nil},
		{joins + `networkPolicy: {egress: {}}`, out, 30010, everyone},
		{peering + `networkPolicy: {egress: {}}`, out, 30010, everyone},
		{joins + `networkPolicy: {egress: {peers: [` + partner + `]}}`, out, 30010, []string{"partner"}},

		// A policy sees the port of the pod behind a Service, and not that of the endpoint.
		{`restore: {url: "s3://books", endpoint: "http://minio"}, networkPolicy: {egress: {}}`, out, 9000, everyone},
		{`restore: {claimName: books}, networkPolicy: {egress: {}}`, out, 9000, nil},
	} {
		if got := allowed(t, `{`+c.spec+`}`, c.direction, c.port); !slices.Equal(got, c.want) {
			t.Errorf("{%s}: %s at port %d is allowed for %v, want %v", c.spec, c.direction, c.port, got, c.want)
		}
	}
}
