package e2e

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strconv"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/controllers/desired"
)

// hardware is what can happen to a machine, by the name of its Node. Neither kill nor isolate ends a connection at the
// other side. start and reconnect do nothing to a machine that runs and is connected.
type hardware interface {
	kill(machine string) error
	killWithDisk(machine string) error // also deletes its volumes
	start(machine string) error
	isolate(machine string) error
	reconnect(machine string) error
}

// localkubeHardware is the path of localkube.
type localkubeHardware string

func (l localkubeHardware) kill(machine string) error { return l.run("kill", machine) }

func (l localkubeHardware) killWithDisk(machine string) error {
	return l.run("kill", "--disk", machine)
}

func (l localkubeHardware) start(machine string) error { return l.run("start", machine) }

func (l localkubeHardware) isolate(machine string) error { return l.run("isolate", machine) }

func (l localkubeHardware) reconnect(machine string) error { return l.run("reconnect", machine) }

func (l localkubeHardware) run(args ...string) error {
	_, err := run(context.Background(), string(l), append([]string{"machine"}, args...)...)
	return err
}

// dockerHardware is that of kind, whose Nodes are containers of the same names.
type dockerHardware struct{}

// These rules drop all traffic of a container and its pods, and end with the container. docker network disconnect would
// take its address away. The network of kind has IPv6 too, over which a kubelet can reach the API server.
const (
	dropIncoming = "PREROUTING -t mangle -i eth0 -j DROP"
	dropOutgoing = "POSTROUTING -t mangle -o eth0 -j DROP"
)

func (d dockerHardware) kill(machine string) error {
	if err := d.isolate(machine); err != nil {
		return err
	}
	return d.run("kill", machine)
}

func (d dockerHardware) killWithDisk(machine string) error {
	if err := d.isolate(machine); err != nil {
		return err
	}
	// Only a running container can change its files, and rm would race with the pods that still write.
	if err := d.shell(machine, `mv /var/local-path-provisioner "$(mktemp -d -p /var)"`); err != nil {
		return err
	}
	return d.run("kill", machine)
}

func (d dockerHardware) start(machine string) error { return d.run("start", machine) }

func (d dockerHardware) isolate(machine string) error {
	return d.forEachRule(machine, "$tables -w -I $rule")
}

func (d dockerHardware) reconnect(machine string) error {
	return d.forEachRule(machine, "while $tables -w -C $rule; do $tables -w -D $rule; done")
}

// forEachRule runs a command for both directions, and for each version of IP that the machine has.
func (d dockerHardware) forEachRule(machine, command string) error {
	return d.shell(machine, fmt.Sprintf(`
		programs=iptables
		if grep -qsw eth0 /proc/net/if_inet6; then programs="iptables ip6tables"; fi
		for tables in $programs; do
			for rule in %q %q; do %s; done
		done`, dropIncoming, dropOutgoing, command))
}

func (d dockerHardware) shell(machine, script string) error {
	return d.run("exec", machine, "sh", "-ec", script)
}

func (dockerHardware) run(args ...string) error {
	_, err := run(context.Background(), "docker", args...)
	return err
}

// zones is a cluster with one machine in each of several zones. A test that uses it must not be parallel.
type zones struct {
	*env
	hardware
	t        *testing.T
	machines []string // sorted
}

// clusterWithZones skips the test on other clusters. It waits until all machines are ready.
func clusterWithZones(t *testing.T) *zones {
	t.Helper()
	count, _ := strconv.Atoi(os.Getenv("POSNET_E2E_MACHINES"))
	if count != companyPods {
		t.Skip("needs four machines in zones: hack/scripts/gotest.sh machines")
	}
	needsLocalCluster(t)
	z := &zones{env: cluster(t), hardware: dockerHardware{}, t: t}
	if localkube := os.Getenv("POSNET_E2E_LOCALKUBE"); localkube != "" {
		z.hardware = localkubeHardware(localkube)
	}

	var nodes corev1.NodeList
	must(t, z.api.List(t.Context(), &nodes, client.HasLabels{corev1.LabelTopologyZone}))
	for _, node := range nodes.Items {
		z.machines = append(z.machines, node.Name)
		z.awaitMachine(node.Name, corev1.ConditionTrue)
	}
	slices.Sort(z.machines)
	if len(z.machines) != count {
		t.Fatalf("the machines in zones are %q, want %d", z.machines, count)
	}
	return z
}

// repairAll undoes all that a test may have done to the machines, except the loss of a disk.
func (z *zones) repairAll() {
	for _, machine := range z.machines {
		// The taint of a dead machine must go before it returns. kubectl fails if there is none.
		_, _ = kubectl("taint", "node", machine, corev1.TaintNodeOutOfService+"-")
		must(z.t, z.start(machine))
		must(z.t, z.reconnect(machine))
		z.kubectl("uncordon", machine)
	}
}

func (z *zones) kubectl(args ...string) {
	z.t.Helper()
	_, err := kubectl(args...)
	must(z.t, err)
}

// awaitMachine waits until the condition Ready of a Node has a status, and its taints agree. A silent one is Unknown.
func (z *zones) awaitMachine(machine string, ready corev1.ConditionStatus) {
	z.t.Helper()
	hasStatus := func(c corev1.NodeCondition) bool { return c.Type == corev1.NodeReady && c.Status == ready }
	marksFailure := func(taint corev1.Taint) bool {
		return taint.Key == corev1.TaintNodeUnreachable || taint.Key == corev1.TaintNodeNotReady
	}

	eventually(z.t, fmt.Sprintf("Ready of %s is %s", machine, ready), func(ctx context.Context) error {
		node := &corev1.Node{}
		if err := z.api.Get(ctx, client.ObjectKey{Name: machine}, node); err != nil {
			return err
		}
		isTainted := slices.ContainsFunc(node.Spec.Taints, marksFailure)
		if !slices.ContainsFunc(node.Status.Conditions, hasStatus) || isTainted == (ready == corev1.ConditionTrue) {
			return fmt.Errorf("it has the conditions %+v, and the taints %+v", node.Status.Conditions, node.Spec.Taints)
		}
		return nil
	})
}

// machineOf waits until a component has a running pod that is not being deleted, and returns its machine.
func (z *zones) machineOf(namespace, component string) (machine string) {
	z.t.Helper()
	eventually(z.t, component+" runs", func(ctx context.Context) error {
		var pods corev1.PodList
		err := z.api.List(ctx, &pods, client.InNamespace(namespace), client.MatchingLabels{desired.ComponentLabel: component})
		if err != nil {
			return err
		}
		for _, pod := range pods.Items {
			if pod.Status.Phase == corev1.PodRunning && pod.DeletionTimestamp.IsZero() {
				machine = pod.Spec.NodeName
				return nil
			}
		}
		return fmt.Errorf("none of its %d pods does", len(pods.Items))
	})
	return machine
}

// move replaces the pod of a component by one on a machine, unless it runs there. Its claims are deleted with it.
func (z *zones) move(namespace, component, to string, claims ...string) {
	z.t.Helper()
	if z.machineOf(namespace, component) == to {
		return
	}

	others := z.allBut(to)
	z.kubectl(append([]string{"cordon"}, others...)...)
	for _, claim := range claims {
		z.kubectl("delete", "pvc", "--namespace", namespace, claim, "--wait=false")
	}
	z.kubectl("delete", "pod", "--namespace", namespace, "--selector", desired.ComponentLabel+"="+component, "--ignore-not-found")
	if now := z.machineOf(namespace, component); now != to {
		z.t.Fatalf("%s runs on the cordoned machine %s", component, now)
	}
	z.kubectl(append([]string{"uncordon"}, others...)...)
}

func (z *zones) allBut(machine string) []string {
	return slices.DeleteFunc(slices.Clone(z.machines), func(other string) bool { return other == machine })
}
