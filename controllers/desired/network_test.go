package desired_test

import (
	"fmt"
	"maps"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers/desired"
)

func TestOnlyTheChosenServicesKeepTheAddressesOfClients(t *testing.T) {
	t.Parallel()
	type policies = map[string]corev1.ServiceExternalTrafficPolicy
	const plain, local = `{type: LoadBalancer}`, `{type: LoadBalancer, externalTrafficPolicy: Local}`
	for spec, want := range map[string]policies{
		`{service: ` + plain + `, peering: ` + plain + `}`: {},
		`{service: ` + local + `, peering: ` + plain + `}`: {"demo-api": "Local"},
		`{service: ` + plain + `, peering: ` + local + `}`: {"demo-peer-0": "Local"},
	} {
		n := network(t, "demo", spec)
		objects, err := allObjects(input(n))
		if err != nil {
			t.Fatal(err)
		}

		got := policies{}
		for _, o := range append(objects, desired.PeeringService(n, 0)) {
			if service, ok := o.(*corev1.Service); ok && service.Spec.ExternalTrafficPolicy != "" {
				got[service.Name] = service.Spec.ExternalTrafficPolicy
			}
		}
		if !maps.Equal(got, want) {
			t.Errorf("%s gives the policies %v, want %v", spec, got, want)
		}
	}
}

func TestEachLoadBalancerHasItsOwnClassAndSourceRanges(t *testing.T) {
	t.Parallel()
	n := network(t, "demo", `
service: {type: LoadBalancer, loadBalancerClass: example.com/api, loadBalancerSourceRanges: [10.0.0.0/8]}
peering: {type: LoadBalancer, loadBalancerClass: example.com/peers, loadBalancerSourceRanges: [203.0.113.0/24]}`)
	objects, err := allObjects(input(n))
	if err != nil {
		t.Fatal(err)
	}

	got := map[string]string{}
	for _, o := range append(objects, desired.PeeringService(n, 0)) {
		if s, ok := o.(*corev1.Service); ok && s.Spec.LoadBalancerClass != nil {
			got[s.Name] = fmt.Sprint(*s.Spec.LoadBalancerClass, s.Spec.LoadBalancerSourceRanges)
		}
	}
	want := map[string]string{"demo-api": "example.com/api[10.0.0.0/8]", "demo-peer-0": "example.com/peers[203.0.113.0/24]"}
	if !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
