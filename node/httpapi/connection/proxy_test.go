package connection_test

import (
	"testing"

	"github.com/posnet/posnet/node/httpapi/connection"
)

func TestOnlyRequestsFromAPodToThePodOfANodeBypassTheProxy(t *testing.T) { // sets the environment: not in parallel
	for name, c := range map[string]struct {
		host string
		want bool // in a pod
	}{
		"the pod of a node":           {"web-0.web-p2p.shop.svc.cluster.local.", true},
		"without the final dot":       {"web-0.web-p2p.shop.svc.cluster.local", true},
		"the Service of the API":      {"web-api.shop.svc.cluster.local.", false},
		"the Service of all pods":     {"web-p2p.shop.svc.cluster.local.", false},
		"a pod of another program":    {"gate-0.gate.shop.svc.cluster.local.", false},
		"names that differ":           {"gate-0.web-p2p.shop.svc.cluster.local.", false},
		"no ordinal":                  {"web-a.web-p2p.shop.svc.cluster.local.", false},
		"a similar public name":       {"web-0.web-p2p.shop.example.com", false},
		"a pod of another cluster":    {"web-0.east.web-p2p.shop.svc.clusterset.local", false},
		"a name outside the cluster":  {"node.example", false},
		"an address outside loopback": {"192.0.2.1", false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Setenv("KUBERNETES_SERVICE_HOST", "192.0.2.2")
			if got := connection.BypassesProxy(c.host); got != c.want {
				t.Errorf("in a pod, %s bypasses the proxy: %t, want %t", c.host, got, c.want)
			}

			t.Setenv("KUBERNETES_SERVICE_HOST", "")
			if connection.BypassesProxy(c.host) {
				t.Errorf("outside a pod, %s bypasses the proxy", c.host)
			}
		})
	}
}
