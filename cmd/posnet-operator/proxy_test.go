package main

import (
	"net"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/node/httpapi/connection"
)

// Package connection repeats the form of these addresses, because it may not import the operator.
func TestEveryNodeAddressOfTheOperatorBypassesTheProxy(t *testing.T) {
	t.Setenv("KUBERNETES_SERVICE_HOST", "192.0.2.2")
	for _, c := range []struct{ name, namespace, domain string }{
		{"web", "shop", "cluster.local"},
		{"eu-2-p2p", "svc", "k8s.corp.example."},
		{"a", "7", "local"},
	} {
		in := desired.Input{Network: &v1alpha1.PoSNetwork{}, ClusterDomain: c.domain}
		in.Network.Name, in.Network.Namespace = c.name, c.namespace

		for _, address := range desired.NodeAddresses(in, 11) {
			host, _, err := net.SplitHostPort(address)
			if err != nil || !connection.BypassesProxy(host) {
				t.Errorf("%s does not bypass the proxy (error: %v)", address, err)
			}
		}
	}
}
