package policy

import (
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
)

// faultTolerant names each kind of single loss that would halt the chain. It is True only for what the operator can see.
func faultTolerant(f Facts) metav1.Condition {
	if f.Chain == nil {
		return unknown(v1alpha1.ReasonNotYetKnown, "no node with a chain answers")
	}
	t := f.Chain.Topology

	validator := t.criticalValidator()
	risks := slices.Concat(validator, t.onlyRelay(), t.criticalOwner())
	if len(validator) == 0 { // else its machine and its zone are critical too
		risks = slices.Concat(risks, t.criticalMachine(), t.criticalZone())
	}

	var messages []string
	for _, r := range risks {
		messages = append(messages, r.Message)
	}
	switch {
	case len(risks) > 0:
		return condition(false, risks[0].Reason, "%s", strings.Join(messages, "; "))
	case t.RelaysUnknown:
		return unknown(v1alpha1.ReasonNotYetKnown, "no node reports its peers, so the relays of other owners are not known")
	case !t.survives(func(m Member) bool { return m.Foreign && m.Owner == "" }):
		return unknown(v1alpha1.ReasonOwnerCritical,
			"the chain needs validators that name no owner, and they may all have the same one: ask their owners to set a name")
	case t.ZoneFailure != "":
		return unknown(v1alpha1.ReasonNotYetKnown, t.ZoneFailure)
	case t.ZonesForbidden:
		return condition(true, v1alpha1.ReasonSurvivesOneLoss, "%s; the operator may not read the zones of machines", t.tolerated())
	}
	return condition(true, v1alpha1.ReasonSurvivesOneLoss, "%s", t.tolerated())
}

func (t Topology) criticalValidator() []Problem {
	var all, heaviest uint64
	for _, m := range t.Members {
		all += m.Stake
		heaviest = max(heaviest, m.Stake)
	}
	if Quorum(all-heaviest, t.Total) {
		return nil
	}
	return risk(v1alpha1.ReasonLargestValidatorCritical,
		"if the online validator with the most stake stops, nothing becomes final until it is back: "+
			"the others would hold 2/3 of stake or less")
}

func (t Topology) onlyRelay() []Problem {
	relay, critical := t.criticalRelay()
	if !critical {
		return nil
	}

	remedy := "raise spec.peering.pods, or make a second owner reachable"
	switch awaited := t.awaitedRelays(); {
	case len(awaited) > 0:
		remedy = fmt.Sprintf("no other owner is connected to %s", Names(awaited))
	case !relay.Pod:
		remedy = "set spec.peering, or ask another owner to become reachable"
	}
	return risk(v1alpha1.ReasonOnlyRelay,
		"%s is the only relay, the only node that other owners can dial: a restart or a drain of it halts the chain until it is back (%s)",
		relay.name(), remedy)
}

func (t Topology) hasSeveralOwners() bool {
	return slices.ContainsFunc(t.Members, func(m Member) bool { return m.Foreign })
}

func (t Topology) criticalOwner() []Problem {
	if !t.hasSeveralOwners() {
		return nil
	}

	var owners []string
	if !t.survives(func(m Member) bool { return !m.Foreign }) {
		owners = append(owners, "the owner of this network")
	}
	for _, name := range t.critical(func(m Member) string { return m.Owner }) {
		owners = append(owners, "owner "+name)
	}
	if len(owners) == 0 {
		return nil
	}
	return risk(v1alpha1.ReasonOwnerCritical,
		"the chain halts without %s: the others would hold 2/3 of stake or less, or could not reach each other",
		FirstOf(owners, 3, " or ", "%s"))
}

func (t Topology) criticalMachine() []Problem {
	machines := t.critical(func(m Member) string { return m.Machine })
	if len(machines) == 0 {
		return nil
	}
	return risk(v1alpha1.ReasonSharedMachine,
		"the chain halts without machine %s: too much stake, or every relay, runs on it", machines[0])
}

func (t Topology) criticalZone() []Problem {
	zones := t.critical(zoneOf)
	if !t.hasSeveralZones() || len(zones) == 0 {
		return nil
	}
	return risk(v1alpha1.ReasonSharedZone,
		"the chain halts without zone %s: too much stake, or every relay, runs in it", zones[0])
}

func zoneOf(m Member) string { return m.Zone }

func (t Topology) hasSeveralZones() bool { return len(t.groups(zoneOf)) > 1 }

// groups are the names that members have, such as those of their machines, sorted and without the empty one.
func (t Topology) groups(nameOf func(Member) string) (names []string) {
	for _, m := range t.Members {
		if name := nameOf(m); name != "" {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// critical are the groups whose loss the chain would not survive.
func (t Topology) critical(nameOf func(Member) string) []string {
	return slices.DeleteFunc(t.groups(nameOf), func(name string) bool {
		return t.survives(func(m Member) bool { return nameOf(m) == name })
	})
}

// tolerated describes the losses that were checked.
func (t Topology) tolerated() string {
	losses := "any one validator"
	if t.hasSeveralOwners() {
		losses += ", any one owner"
	}

	place := "machine"
	zoneUnknown := slices.ContainsFunc(t.Members, func(m Member) bool { return m.Machine != "" && m.Zone == "" })
	if t.hasSeveralZones() && !zoneUnknown {
		place = "machine or zone"
	}

	runsElsewhere := slices.ContainsFunc(t.Members, func(m Member) bool { return !m.Pod && m.Stake > 0 })
	if runsElsewhere {
		return fmt.Sprintf("%s, and a %s of this network's pods, may stop without stopping finality; "+
			"the operator cannot see where the other validators run", losses, place)
	}
	return fmt.Sprintf("%s, and any one %s, may stop without stopping finality", losses, place)
}

func risk(reason, format string, args ...any) []Problem {
	return []Problem{{Reason: reason, Message: fmt.Sprintf(format, args...)}}
}
