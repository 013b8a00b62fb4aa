package render

import (
	"fmt"

	"github.com/posnet/posnet/hack/localkube/internal/layout"
	"github.com/posnet/posnet/hack/localkube/internal/netplan"
)

// Network returns the commands that bring up the network namespace of one machine, which has its link already. No route
// leads out of the cluster's addresses. Words are separated by spaces.
func Network(in Input) []string {
	p := in.Plan
	commands := []string{"ip link set lo up"}
	add := func(format string, args ...any) { commands = append(commands, fmt.Sprintf(format, args...)) }

	// Services are no real addresses: kube-proxy rewrites a packet to one on its way. A packet made on a node is routed
	// before it is rewritten, so it needs a route; one that no service has claimed is refused by two rules.
	if in.Layout.Worker == "" {
		add("ip address add %s/%d dev %s", p.Node, p.Link.Bits(), layout.NodeLink)
		add("ip link set %s up", layout.NodeLink)
		add("ip route add %s dev %s", p.Services, layout.NodeLink)
	} else {
		add("ip address add %s/%d dev %s", in.Machine().Address, p.Bridge.Bits(), layout.NodeLink)
		add("ip link set %s up", layout.NodeLink)
		add("ip route add %s via %s", p.Block, p.Gateway)
		// A packet for a pod that is gone would otherwise travel between this worker and the gateway.
		add("ip route add unreachable %s", in.Machine().Pods)
	}
	for _, chain := range []string{"OUTPUT", "FORWARD"} {
		add("iptables -w -A %s -d %s -j REJECT --reject-with icmp-net-unreachable", chain, p.Services)
	}

	if in.Layout.Worker == "" && len(p.Workers) > 0 {
		// Without a hardware address of its own, a bridge takes that of a port, and changes it when that worker is killed.
		add("ip link add %s address %s up type bridge", layout.Bridge, netplan.MAC(p.Gateway))
		add("ip address add %s/%d dev %s", p.Gateway, p.Bridge.Bits(), layout.Bridge)
	}
	for _, other := range p.Workers {
		if other.Name != in.Layout.Worker {
			add("ip route add %s via %s", other.Pods, other.Address)
		}
	}
	return commands
}

// Link returns the commands that join a machine, whose network namespace is that of process pid, to what is outside it.
// Those of the control plane run on the host, and those of a worker in the network namespace of the control plane.
func Link(in Input, pid int) []string {
	p := in.Plan
	if in.Layout.Worker != "" {
		return []string{fmt.Sprintf("ip link add %s master %s up type veth peer name %s address %s netns %d",
			in.Layout.Worker, layout.Bridge, layout.NodeLink, netplan.MAC(in.Machine().Address), pid)}
	}
	return []string{
		fmt.Sprintf("ip link add %s type veth peer name %s netns %d", layout.HostLink, layout.NodeLink, pid),
		fmt.Sprintf("ip address add %s/%d dev %s", p.Host, p.Link.Bits(), layout.HostLink),
		fmt.Sprintf("ip link set %s up", layout.HostLink),
		fmt.Sprintf("ip route add %s via %s dev %s", p.Block, p.Node, layout.HostLink),
	}
}
