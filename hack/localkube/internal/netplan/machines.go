package netplan

import (
	"fmt"
	"net/netip"
)

// MaxMachines is the largest number of workers. The addresses would allow 63, but each worker has servers of its own.
const MaxMachines = 16

// Machine is one node of the cluster.
type Machine struct {
	Name    string       `json:"name"` // empty for the machine of the control plane, as is Zone
	Zone    string       `json:"zone"`
	Address netip.Addr   `json:"address"`
	Pods    netip.Prefix `json:"pods"` // its part of Plan.Pods
}

// WithMachines returns the plan for pods on n machines, where n is between 1 and MaxMachines. One machine is that of the
// control plane. Several are workers beside it, each in a zone of its own.
func (p Plan) WithMachines(n int) Plan {
	if n == 1 {
		return p
	}

	p.Bridge, p.Gateway = netip.PrefixFrom(p.at(1, 0), 24), p.at(1, 254)
	p.Workers = make([]Machine, n)
	for i := range p.Workers {
		number := byte(i + 1)
		p.Workers[i] = Machine{
			Name:    fmt.Sprintf("machine-%d", number),
			Zone:    fmt.Sprintf("zone-%d", number),
			Address: p.at(1, number),
			Pods:    netip.PrefixFrom(p.at(64+number, 0), 24),
		}
	}
	return p
}

// Machines returns the machine of the control plane, followed by the workers.
func (p Plan) Machines() []Machine {
	first := Machine{Address: p.Node, Pods: p.Pods}
	if len(p.Workers) > 0 {
		first.Pods = netip.PrefixFrom(p.Pods.Addr(), 24)
	}
	return append([]Machine{first}, p.Workers...)
}

// Machine returns the machine of that name, and whether there is one.
func (p Plan) Machine(name string) (Machine, bool) {
	for _, m := range p.Machines() {
		if m.Name == name {
			return m, true
		}
	}
	return Machine{}, false
}

// MAC returns the hardware address that goes with an address on the bridge. It is fixed, so that what the other machines
// remember of a worker is still true when the worker starts again.
func MAC(address netip.Addr) string {
	b := address.As4()
	return fmt.Sprintf("02:00:%02x:%02x:%02x:%02x", b[0], b[1], b[2], b[3])
}
