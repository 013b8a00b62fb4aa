package manager_test

import (
	"cmp"
	"fmt"
	"os"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
)

func TestClusterAcceptsTheSpecsOfTheProductionPage(t *testing.T) {
	t.Parallel()
	c := onCluster(t)
	page, err := os.ReadFile("../../docs/production.md")
	c.must(err)
	specs := strings.Split(string(page), "```yaml\nspec:")[1:]
	if len(specs) == 0 {
		t.Fatal("the page has no specs")
	}

	for i, spec := range specs {
		spec, _, _ = strings.Cut(spec, "```")
		if err := c.declare(fmt.Sprintf("example-%d", i), spec); err != nil {
			t.Errorf("the API server answers %v to%s", err, spec)
		}
	}
}

func TestClusterSetsAndRemovesTheExternalTrafficPolicy(t *testing.T) {
	t.Parallel()
	c := onCluster(t)
	r := operator(c.api)
	const host = `, host: "{ordinal}.acme.example"`
	for _, step := range []struct {
		exposure string
		want     corev1.ServiceExternalTrafficPolicy
	}{
		{`type: NodePort, externalTrafficPolicy: Local`, "Local"},
		{`type: NodePort`, "Cluster"},
	} {
		c.must(c.declare("demo", `{service: {`+step.exposure+`}, peering: {`+step.exposure+host+`}, `+nowhere+`}`))
		c.eventually("the Services follow "+step.exposure, func() error {
			c.passes(r, "demo", 1)
			for _, name := range []string{"demo-api", "demo-peer-1"} {
				service := &corev1.Service{}
				if err := c.api.Get(t.Context(), c.key(name), service); err != nil {
					return err
				}
				if got := service.Spec.ExternalTrafficPolicy; got != step.want {
					return fmt.Errorf("%s has the policy %s, want %s", name, got, step.want)
				}
			}
			return nil
		})
	}
}

func TestClusterChangesTheClassOfALoadBalancerOnlyWithItsType(t *testing.T) {
	t.Parallel()
	c := onCluster(t)
	r := operator(c.api)
	declare := func(service string) error { return c.declare("demo", `{service: {`+service+`}, `+nowhere+`}`) }
	const ranges = `, loadBalancerSourceRanges: [203.0.113.0/24]`

	for _, step := range []struct{ service, want string }{
		{`type: LoadBalancer, loadBalancerClass: example.com/a` + ranges, "example.com/a [203.0.113.0/24]"},
		{`type: ClusterIP`, " []"},
		{`type: LoadBalancer, loadBalancerClass: example.com/b`, "example.com/b []"},
	} {
		c.must(declare(step.service))
		c.eventually("the Service follows "+step.service, func() error {
			c.passes(r, "demo", 1)
			service := &corev1.Service{}
			if err := c.api.Get(t.Context(), c.key("demo-api"), service); err != nil {
				return err
			}
			got := fmt.Sprintf("%s %v", *cmp.Or(service.Spec.LoadBalancerClass, new("")), service.Spec.LoadBalancerSourceRanges)
			if got != step.want {
				return fmt.Errorf("it has %q, want %q", got, step.want)
			}
			return nil
		})
	}

	for _, service := range []string{`type: LoadBalancer`, `type: LoadBalancer, loadBalancerClass: example.com/a`} {
		if err := declare(service); err == nil || !strings.Contains(err.Error(), "cannot change the class") {
			t.Errorf("the API server answers %v to %s", err, service)
		}
	}
}
