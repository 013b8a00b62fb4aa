package controllers

import (
	"cmp"
	"slices"

	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/chain"
)

// otherValidators are the members of the set that no pod of this network has run, on a shared chain.
func (o *observation) otherValidators() []chainclient.Validator {
	foreign := o.foreignValidators()
	if len(foreign) == 0 {
		return nil
	}
	return filter(o.chain.validators.Validators, func(v chainclient.Validator) bool {
		return foreign[v.Address] && v.Stake > 0
	})
}

// topology is where the stake of the chain runs, and how it is connected; empty without a view of the chain.
func (o *observation) topology() policy.Topology {
	if o.chain == nil {
		return policy.Topology{}
	}
	t := policy.Topology{Total: o.chain.validators.TotalStake}
	others := o.otherValidators()
	voting := map[chain.Address]uint64{}
	for _, v := range o.online() {
		voting[v.Address] = v.Stake
	}

	for _, v := range o.pods {
		t.ZonesForbidden = t.ZonesForbidden || v.zone.forbidden
		t.ZoneFailure = cmp.Or(t.ZoneFailure, v.zone.failure)

		pod := policy.Member{Pod: true, Ordinal: v.ordinal, Machine: v.pod.Spec.NodeName, Zone: v.zone.name}
		if a, ok := o.address(v.ordinal); ok {
			pod.Stake = voting[a]
			delete(voting, a)
		}
		pod.Address = o.announced(v.ordinal)
		pod.Relays = pod.Address != "" && v.relaysFor(others)
		t.Members = append(t.Members, pod)
	}
	t.Members = append(t.Members, o.missingRelays()...)

	relays, known := o.otherRelays()
	t.RelaysUnknown = len(others) > 0 && !known
	foreign := o.foreignValidators()
	for _, v := range o.chain.validators.Validators {
		member := policy.Member{Stake: voting[v.Address]}
		isForeign := foreign[v.Address] && v.Stake > 0
		if isForeign {
			member = o.otherMember(v.Owner, member.Stake)
		}
		member.Relays = slices.ContainsFunc(relays, func(p chainclient.Peer) bool { return p.Validator == v.Address })
		if isForeign || member.Stake > 0 {
			t.Members = append(t.Members, member)
		}
	}
	for _, p := range relays {
		if p.Validator.IsZero() {
			member := o.otherMember(p.Owner, 0)
			member.Relays = true
			t.Members = append(t.Members, member)
		}
	}
	return t
}

// otherMember is a node outside this network. One that claims the name in spec.owner has the same owner.
func (o *observation) otherMember(claimed string, stake uint64) policy.Member {
	if claimed != "" && claimed == o.net.Spec.Owner {
		return policy.Member{Stake: stake}
	}
	return policy.Member{Stake: stake, Foreign: true, Owner: claimed}
}

// missingRelays are the pods that have an address for other owners, and do not exist now.
func (o *observation) missingRelays() (list []policy.Member) {
	for ordinal := range peeringPods(o.net, o.currentReplicas()) {
		if address := o.announced(ordinal); address != "" && o.pod(ordinal) == nil {
			list = append(list, policy.Member{Pod: true, Ordinal: ordinal, Address: address})
		}
	}
	return list
}

// relaysFor reports whether a pod with an address has a direct connection to one of these validators. If its node does
// not list its peers, it is assumed to have one while it is ready.
func (v *podView) relaysFor(others []chainclient.Validator) bool {
	if v.peers == nil {
		return len(others) > 0 && v.ready()
	}
	return slices.ContainsFunc(*v.peers, func(p chainclient.Peer) bool {
		return !p.Relayed && slices.ContainsFunc(others, func(other chainclient.Validator) bool {
			return other.Address == p.Validator
		})
	})
}

// otherRelays are the nodes outside this network that can be dialled. known is false if no pod has listed its peers.
func (o *observation) otherRelays() (relays []chainclient.Peer, known bool) {
	witnesses := filter(o.pods, func(v *podView) bool { return v.peers != nil })
	if len(witnesses) == 0 {
		return nil, false
	}
	witness := witnesses[len(witnesses)-1] // the one that only dials out, if there is one

	direct := filter(*witness.peers, func(p chainclient.Peer) bool { return !p.Relayed && !o.isPod(p) })
	relays = filter(direct, func(p chainclient.Peer) bool {
		// Any node can connect and announce an address. Without stake, it counts only if it was dialled.
		return p.Announced != "" && (!p.Validator.IsZero() || p.Dialled)
	})

	usesRelay := slices.ContainsFunc(*witness.peers, func(p chainclient.Peer) bool { return p.Relayed })
	if len(relays) == 0 && usesRelay && o.net.Spec.Peering == nil {
		return direct, true // machines with a public address need not announce it
	}
	return relays, true
}

// isPod reports whether a peer is a pod of this network.
func (o *observation) isPod(p chainclient.Peer) bool {
	return slices.ContainsFunc(o.pods, func(v *podView) bool {
		a, hasAddress := o.address(v.ordinal)
		sameValidator := hasAddress && a == p.Validator
		sameAddress := p.Announced != "" && p.Announced == o.announced(v.ordinal)
		return sameValidator || sameAddress || v.node != nil && v.node.PeerID == p.ID
	})
}
