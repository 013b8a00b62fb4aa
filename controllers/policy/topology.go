package policy

import (
	"fmt"
	"slices"
)

// Member is a node that the chain may depend on: a pod of this network, another validator, or a relay.
type Member struct {
	// Pod: it is the pod of this network with this Ordinal.
	Pod     bool
	Ordinal int32
	// Stake with which it votes; 0 while it is offline.
	Stake uint64
	// Foreign: it belongs to another owner, whose name it may claim as Owner.
	Foreign bool
	Owner   string
	// Machine and Zone are where it runs; empty where the operator cannot see that.
	Machine, Zone string
	// Address is the HOST:PORT that it announces to other owners; empty if it only dials out.
	Address string
	// Relays: nodes of several owners can reach each other through it now.
	Relays bool
}

// Topology is what finality depends on: where the stake runs, and through which nodes its owners reach each other.
type Topology struct {
	Members []Member
	// Total is the stake of the chain, online or not.
	Total uint64
	// RelaysUnknown: other owners may have relays that Members lacks.
	RelaysUnknown bool
	// ZonesForbidden: the operator may not read the zone of a machine.
	ZonesForbidden bool
	// ZoneFailure is the error that hides the zone of a machine; empty if there is none.
	ZoneFailure string
}

func (m Member) name() string {
	switch {
	case m.Pod:
		return Names([]int32{m.Ordinal})
	case m.Owner != "":
		return "a node of owner " + m.Owner
	}
	return "a node of another owner"
}

func (t Topology) where(matches func(Member) bool) []Member {
	return slices.DeleteFunc(slices.Clone(t.Members), func(m Member) bool { return !matches(m) })
}

func (t Topology) relays() []Member {
	return t.where(func(m Member) bool { return m.Relays })
}

// survives reports whether validators with a quorum would still reach each other after some members are lost. Without
// the last relay, the pods of this network reach only each other, and so do the nodes of each other owner. A chain that
// has no relay now needs none: its nodes dial each other.
func (t Topology) survives(lost func(Member) bool) bool {
	relays := t.relays()
	connected := len(relays) == 0 || slices.ContainsFunc(relays, func(m Member) bool { return !lost(m) })

	type island struct {
		pods  bool
		owner string
	}
	stake := map[island]uint64{}
	for _, m := range t.Members {
		if lost(m) {
			continue
		}
		var at island
		if !connected {
			at = island{pods: m.Pod, owner: m.Owner}
		}
		stake[at] += m.Stake
		if Quorum(stake[at], t.Total) {
			return true
		}
	}
	return false
}

// criticalRelay is the only relay, if the chain has no quorum without it.
func (t Topology) criticalRelay() (Member, bool) {
	relays := t.relays()
	if len(relays) != 1 || t.survives(func(m Member) bool { return m.Relays }) {
		return Member{}, false
	}
	return relays[0], true
}

// awaitedRelays are the pods that have an address for other owners, and do not relay now.
func (t Topology) awaitedRelays() (ordinals []int32) {
	for _, m := range t.Members {
		if m.Pod && m.Address != "" && !m.Relays {
			ordinals = append(ordinals, m.Ordinal)
		}
	}
	return ordinals
}

// lastRelay is the first relay among some pods, if stopping them all would end every relay and so halt the chain.
func (t Topology) lastRelay(stopping ...int32) (ordinal int32, found bool) {
	stops := func(m Member) bool { return m.Pod && slices.Contains(stopping, m.Ordinal) }
	relays := t.relays()
	anotherStays := slices.ContainsFunc(relays, func(m Member) bool { return !stops(m) })
	if len(relays) == 0 || anotherStays {
		return 0, false
	}

	hasQuorum := t.survives(func(Member) bool { return false })
	return relays[0].Ordinal, hasQuorum && !t.survives(stops)
}

// keepRelay is the decision not to replace the last relay.
func (t Topology) keepRelay(ordinal int32) RolloutDecision {
	halts := fmt.Sprintf("validator %d is the last node that other owners can dial, and the chain would halt until it is back", ordinal)
	if awaited := t.awaitedRelays(); len(awaited) > 0 {
		return RolloutDecision{Waits: fmt.Sprintf("%s; waiting for another owner to connect to %s", halts, Names(awaited))}
	}
	return RolloutDecision{
		NeedsApproval: true,
		Waits: fmt.Sprintf("%s; raise spec.peering.pods, or run %s to accept that",
			halts, allowHalt),
	}
}

// SpareRelay lowers the result of [MaxUnavailable] so that a drain leaves one of the pods that relay. Relays of other
// owners do not raise it: they may be drained at the same time.
//
// It is 0 while the chain needs the last of several relays, since a pod is ready before a load balancer leads to it. A
// network with one relay keeps 1, which would otherwise block every drain permanently; FaultTolerant reports that.
func (t Topology) SpareRelay(maxUnavailable int32, haltAllowed bool) int32 {
	pods := t.where(func(m Member) bool { return m.Pod && m.Relays })
	if len(pods) == 0 {
		return maxUnavailable
	}

	_, critical := t.criticalRelay()
	if critical && len(t.awaitedRelays()) > 0 && !haltAllowed {
		return 0
	}
	return min(maxUnavailable, max(1, int32(len(pods))-1))
}
