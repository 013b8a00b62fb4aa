package e2e

import (
	"context"
	"fmt"
	"os"
	"sync/atomic"
	"testing"

	"github.com/posnet/posnet/hack/testing/machines"
)

// machine is a computer of another owner: a network namespace with a link to the embedded cluster.
type machine struct {
	*machines.Machine
	announce string // where pods and other machines reach its port for peers
}

// links counts the machines, each of which has a network of its own.
var links atomic.Int32

// clusterWithMachines returns the cluster, and skips the test unless it is the embedded one.
func clusterWithMachines(t *testing.T) *env {
	t.Helper()
	if os.Getenv("POSNET_E2E_LOCALKUBE") == "" {
		t.Skip("connects network namespaces to the embedded cluster: CLUSTER=embedded")
	}
	return cluster(t)
}

// machine makes a machine that can dial node ports and other machines, but no pod. Its link and rules end with the test.
func (e *env) machine(t *testing.T, name string) machine {
	t.Helper()
	m := machines.New(t, e.posnet, name)
	subnet := fmt.Sprint("192.168.", links.Add(1)%256)
	must(t, inCluster(t.Context(), "sh", "-ec", fmt.Sprintf(`
		ip link add machine%[1]d up type veth peer name cluster netns %[1]d
		ip address add %[2]s.1/30 dev machine%[1]d`, m.Thread, subnet)))
	// Connections that are still closing would keep the namespace, and with it the address, for a while.
	t.Cleanup(func() {
		must(t, inCluster(context.Background(), "ip", "link", "delete", fmt.Sprint("machine", m.Thread)))
	})
	m.Shell(`
		ip address add %[1]s.2/30 dev cluster
		ip link set cluster up
		ip route add default via %[1]s.1
		iptables -w -A OUTPUT -d %[2]s,192.168.0.0/16 -j ACCEPT
		iptables -w -A OUTPUT -o cluster -m conntrack --ctstate NEW -j DROP`, subnet, e.nodeIP(t))
	return machine{Machine: m, announce: subnet + ".2:8010"}
}

// disconnect silently drops all traffic between the machine and others, until reconnect is called.
func (m machine) disconnect() (reconnect func()) {
	const rules = "iptables -w %[1]s INPUT -i cluster -j DROP; iptables -w %[1]s OUTPUT -o cluster -j DROP"
	m.Shell(rules, "-I")
	return func() { m.Shell(rules, "-D") }
}
