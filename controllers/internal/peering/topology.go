package peering

import (
	"cmp"
	"slices"

	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/internal/lists"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/chain"
)

// Topology is where the stake of the chain runs, and how it is connected; empty without a view of the chain.
func (in *Input) Topology() policy.Topology {
	if in.Chain == nil {
		return policy.Topology{}
	}
	t := policy.Topology{Total: in.Chain.Validators.TotalStake}
	others := in.Validators.Others()
	voting := map[chain.Address]uint64{}
	for _, v := range in.Validators.Online() {
		voting[v.Address] = v.Stake
	}

	for _, v := range in.Pods {
		t.ZonesForbidden = t.ZonesForbidden || v.Zone.Forbidden
		t.ZoneFailure = cmp.Or(t.ZoneFailure, v.Zone.Failure)

		pod := policy.Member{Pod: true, Ordinal: v.Ordinal, Machine: v.Pod.Spec.NodeName, Zone: v.Zone.Name}
		if a, ok := in.Validators.Address(v.Ordinal); ok {
			pod.Stake = voting[a]
			delete(voting, a)
		}
		pod.Address = in.Peers.Announced(v.Ordinal)
		pod.Relays = pod.Address != "" && relaysFor(v, others)
		t.Members = append(t.Members, pod)
	}
	t.Members = append(t.Members, in.missingRelays()...)

	relays, known := in.otherRelays()
	t.RelaysUnknown = len(others) > 0 && !known
	foreign := in.Validators.Foreign()
	for _, v := range in.Chain.Validators.Validators {
		member := policy.Member{Stake: voting[v.Address]}
		isForeign := foreign[v.Address] && v.Stake > 0
		if isForeign {
			member = in.otherMember(v.Owner, member.Stake)
		}
		member.Relays = slices.ContainsFunc(relays, func(p chainclient.Peer) bool { return p.Validator == v.Address })
		if isForeign || member.Stake > 0 {
			t.Members = append(t.Members, member)
		}
	}
	for _, p := range relays {
		if p.Validator.IsZero() {
			member := in.otherMember(p.Owner, 0)
			member.Relays = true
			t.Members = append(t.Members, member)
		}
	}
	return t
}

// otherMember is a node outside this network. One that claims the name in spec.owner has the same owner.
func (in *Input) otherMember(claimed string, stake uint64) policy.Member {
	if claimed != "" && claimed == in.Network.Spec.Owner {
		return policy.Member{Stake: stake}
	}
	return policy.Member{Stake: stake, Foreign: true, Owner: claimed}
}

// missingRelays are the pods that have an address for other owners, and do not exist now.
func (in *Input) missingRelays() (list []policy.Member) {
	for ordinal := range Pods(in.Network, in.CurrentReplicas()) {
		if address := in.Peers.Announced(ordinal); address != "" && in.Pod(ordinal) == nil {
			list = append(list, policy.Member{Pod: true, Ordinal: ordinal, Address: address})
		}
	}
	return list
}

// relaysFor reports whether a pod with an address has a direct connection to one of these validators. If its node does
// not list its peers, it is assumed to have one while it is ready.
func relaysFor(v *view.Pod, others []chainclient.Validator) bool {
	if v.Peers == nil {
		return len(others) > 0 && v.Ready()
	}
	return slices.ContainsFunc(*v.Peers, func(p chainclient.Peer) bool {
		return !p.Relayed && slices.ContainsFunc(others, func(other chainclient.Validator) bool {
			return other.Address == p.Validator
		})
	})
}

// otherRelays are the nodes outside this network that can be dialled. known is false if no pod has listed its peers.
func (in *Input) otherRelays() (relays []chainclient.Peer, known bool) {
	witnesses := lists.Filter(in.Pods, func(v *view.Pod) bool { return v.Peers != nil })
	if len(witnesses) == 0 {
		return nil, false
	}
	witness := witnesses[len(witnesses)-1] // the one that only dials out, if there is one

	direct := lists.Filter(*witness.Peers, func(p chainclient.Peer) bool { return !p.Relayed && !in.isPod(p) })
	relays = lists.Filter(direct, func(p chainclient.Peer) bool {
		// Any node can connect and announce an address. Without stake, it counts only if it was dialled.
		return p.Announced != "" && (!p.Validator.IsZero() || p.Dialled)
	})

	usesRelay := slices.ContainsFunc(*witness.Peers, func(p chainclient.Peer) bool { return p.Relayed })
	if len(relays) == 0 && usesRelay && in.Network.Spec.Peering == nil {
		return direct, true // machines with a public address need not announce it
	}
	return relays, true
}

// isPod reports whether a peer is a pod of this network.
func (in *Input) isPod(p chainclient.Peer) bool {
	return slices.ContainsFunc(in.Pods, func(v *view.Pod) bool {
		a, hasAddress := in.Validators.Address(v.Ordinal)
		sameValidator := hasAddress && a == p.Validator
		sameAddress := p.Announced != "" && p.Announced == in.Peers.Announced(v.Ordinal)
		return sameValidator || sameAddress || v.Node != nil && v.Node.PeerID == p.ID
	})
}
