package exposure

import (
	"encoding/json"
	"testing"

	"sigs.k8s.io/yaml"
)

func TestAnExposureWithinALimitNarrowsButNeverWidens(t *testing.T) {
	t.Parallel()
	const balancer = "service: {type: LoadBalancer, loadBalancerSourceRanges: "
	for _, c := range []struct{ declared, limit, want string }{
		{"service: {type: NodePort}", "service: {type: ClusterIP}", "service: {type: ClusterIP}"},
		{"service: {type: LoadBalancer}", "service: {type: NodePort}", "service: {type: NodePort}"},
		{"service: {type: NodePort}", "service: {type: LoadBalancer}", "service: {type: NodePort}"},
		{"service: {annotations: {a: b}}", "", "service: {annotations: {a: b}}"},
		{"service: {type: LoadBalancer}", "service: {type: LoadBalancer, annotations: {internal: x}}", "service: {type: LoadBalancer, annotations: {internal: x}}"},
		{"service: {type: LoadBalancer}", balancer + "[10.0.0.0/8]}", balancer + "[10.0.0.0/8]}"},
		{balancer + "[10.1.0.5/16, 11.0.0.0/8]}", balancer + "[10.0.0.0/8]}", balancer + "[10.1.0.5/16]}"},
		{balancer + "[10.0.0.0/8]}", balancer + "[10.1.0.0/16, 11.0.0.0/8]}", balancer + "[10.1.0.0/16]}"},
		{balancer + "[11.0.0.0/8]}", balancer + "[10.0.0.0/8]}", balancer + "[127.0.0.1/32]}"},
		{"ingress: {host: a}", "", ""},
		{"", "ingress: {host: a}, peering: {type: NodePort}", ""},
		{"ingress: {host: b, tlsSecretName: s}", "ingress: {host: a}", "ingress: {host: a, tlsSecretName: s}"},
		{"peering: {type: NodePort, pods: 3, host: b}", "peering: {type: NodePort, pods: 1}", "peering: {type: NodePort, pods: 1, host: b}"},
		{"peering: {type: LoadBalancer, pods: 1}", "peering: {type: NodePort}", "peering: {type: NodePort, pods: 1}"},
		{"noPolicy: true", "apiFrom: []", "apiFrom: []"},
		{"apiFrom: [{podSelector: {}}]", "noPolicy: true, apiFrom: []", "apiFrom: [{podSelector: {}}]"},
		{"apiFrom: [{podSelector: {}}]", "", "apiFrom: [{podSelector: {}}]"},
		{"apiFrom: [{namespaceSelector: {}}]", "apiFrom: [{podSelector: {}}]", "apiFrom: []"},
	} {
		read := func(fields string) (e Exposure) {
			if err := yaml.UnmarshalStrict([]byte("{"+fields+"}"), &e); err != nil {
				t.Fatal(err)
			}
			return e
		}
		declared := read(c.declared)
		got := declared.Within(read(c.limit))
		if encode(t, got) != encode(t, read(c.want)) {
			t.Errorf("{%s} within {%s} is %s, want {%s}", c.declared, c.limit, encode(t, got), c.want)
		}
		// The result is the limit of the next reconcile.
		if fields := declared.Within(got).Differences(got); fields != nil {
			t.Errorf("{%s} within {%s} changes again in %q", c.declared, c.limit, fields)
		}
		if fields := declared.Within(declared).Differences(declared); fields != nil {
			t.Errorf("{%s} is withheld from itself in %q", c.declared, fields)
		}
	}
}

func encode(t *testing.T, e Exposure) string {
	t.Helper()
	text, err := json.Marshal(e)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
