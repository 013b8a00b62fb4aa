package e2e

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// This file connects the tests with a cluster on the same machine, in ways that the embedded cluster and kind share.
// The tests reach pods through node ports: the API server's proxy drops tokens, and kind routes no address of a pod or
// a Service to this machine. Pods reach the tests' servers at this machine's address in the network of the Nodes.

// needsLocalCluster skips the test unless the Nodes share a network with this machine.
func needsLocalCluster(t *testing.T) {
	t.Helper()
	if !isLocalCluster() {
		t.Skip("needs a cluster on this machine: CLUSTER=embedded, or CLUSTER=kind on Linux")
	}
}

func isLocalCluster() bool {
	isKindOnLinux := os.Getenv("POSNET_E2E_KIND") != "" && runtime.GOOS == "linux"
	return os.Getenv("POSNET_E2E_LOCALKUBE") != "" || isKindOnLinux
}

// nodeIP is the address of the control plane, which is the only Node without a zone. No test stops it.
func (e *env) nodeIP(t *testing.T) string {
	t.Helper()
	needsLocalCluster(t)
	var nodes corev1.NodeList
	must(t, e.api.List(t.Context(), &nodes))
	for _, node := range nodes.Items {
		for _, address := range node.Status.Addresses {
			if address.Type == corev1.NodeInternalIP && node.Labels[corev1.LabelTopologyZone] == "" {
				return address.Address
			}
		}
	}
	t.Fatal("no Node without a zone has an address")
	return ""
}

// hostIP is the address at which pods reach this machine.
func (e *env) hostIP(t *testing.T) netip.Addr {
	t.Helper()
	route, err := net.Dial("udp", net.JoinHostPort(e.nodeIP(t), "6443")) // chooses the source address, and sends nothing
	must(t, err)
	defer route.Close()
	return netip.MustParseAddrPort(route.LocalAddr().String()).Addr()
}

// serviceAddress leads to the same pods as a port of a Service does.
func (n *network) serviceAddress(name string, port int32) string {
	n.t.Helper()
	service := &corev1.Service{}
	must(n.t, n.api.Get(n.t.Context(), n.key(name), service))
	i := slices.IndexFunc(service.Spec.Ports, func(p corev1.ServicePort) bool { return p.Port == port })
	if i < 0 {
		n.t.Fatalf("Service %s has no port %d", name, port)
	}

	return n.nodePort(name, corev1.ServiceSpec{
		Selector:                 service.Spec.Selector,
		PublishNotReadyAddresses: service.Spec.PublishNotReadyAddresses,
		Ports:                    []corev1.ServicePort{{Port: port, TargetPort: service.Spec.Ports[i].TargetPort}},
	})
}

// podAddress leads to the API of a validator, ready or not. It outlives the pod.
func (n *network) podAddress(ordinal int) string {
	n.t.Helper()
	return n.nodePort(n.pod(ordinal), corev1.ServiceSpec{
		Selector:                 map[string]string{appsv1.StatefulSetPodNameLabel: n.pod(ordinal)},
		PublishNotReadyAddresses: true,
		Ports:                    []corev1.ServicePort{{Port: 8050}},
	})
}

// nodePort returns the address of the tests' own Service for a target. The first call creates it, and waits until a pod
// answers there.
func (n *network) nodePort(target string, spec corev1.ServiceSpec) string {
	n.t.Helper()
	host := n.nodeIP(n.t)
	spec.Type = corev1.ServiceTypeNodePort
	service := &corev1.Service{Namespace: n.namespace, Name: "outside-" + target, Spec: spec}
	address := func() string { return net.JoinHostPort(host, fmt.Sprint(service.Spec.Ports[0].NodePort)) }

	err := n.api.Get(n.t.Context(), n.key(service.Name), service)
	if err == nil {
		return address()
	}
	must(n.t, client.IgnoreNotFound(err))

	must(n.t, n.api.Create(n.t.Context(), service))
	eventually(n.t, target+" answers at a node port", func(ctx context.Context) error {
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+address()+"/ping", nil)
		if err != nil {
			return err
		}
		response, err := new(http.Transport{DisableKeepAlives: true}).RoundTrip(request)
		if err != nil {
			return err
		}
		return response.Body.Close()
	})
	return address()
}

// loadImage gives the cluster an image of static programs. The flags are those of localkube build-image.
func loadImage(t *testing.T, image string, flags ...string) {
	t.Helper()
	localkube := os.Getenv("POSNET_E2E_LOCALKUBE")
	archive := filepath.Join(t.TempDir(), "image.tar")
	build := append([]string{"build-image", "--tag", image, "--output", archive}, flags...)
	_, err := run(t.Context(), cmp.Or(localkube, os.Getenv("POSNET_E2E_IMAGE_BUILDER")), build...)
	must(t, err)

	if localkube != "" {
		_, err = run(t.Context(), localkube, "load-image", archive)
	} else {
		_, err = run(t.Context(), os.Getenv("POSNET_E2E_KIND"), "load", "image-archive", archive, "--name", "posnet")
	}
	must(t, err)
}
