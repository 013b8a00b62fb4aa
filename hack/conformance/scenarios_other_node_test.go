//go:build unix

package conformance

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
)

// pairOutcomes has what a caller must be told, whatever another listed node does. Each gets the options that list both.
var pairOutcomes = []struct {
	name string
	play func(s *scene, both ...option)
}{
	{"a payment is final", func(s *scene, both ...option) {
		s.expect(s.machine(both...).pay(s.order("order-1")), paid)
	}},
	{"a payment is declined", func(s *scene, both ...option) {
		s.front.become(on(submissions, s.chain.refusing("frozen"), s.honest))
		declined := s.finish(s.machine(both...).pay(s.order("order-1")))
		if declined.Result == unknown { // on a slow machine, the healthy node may have timed out too
			declined = s.machine(both...).pay(s.order("order-2"))
		}
		s.expectMention(s.expect(declined, refused), "frozen")
	}},
	{"a payment is pending in a halt", func(s *scene, both ...option) {
		waited := newEvent()
		s.front.become(s.halted(waited))
		pay := func(deadline option) *call {
			return s.machine(append(both, deadline)...).pay(s.order("order-1"))
		}
		s.expectMention(s.expect(s.shortly(waited, pay), unknown), "has halted")
	}},
	{"a name is already paid", func(s *scene, both ...option) {
		o := s.order("order-1")
		id := s.byHand(s.ticketTransfer(o))
		s.expectPaidWith(s.machine(both...).pay(o), id)
	}},
	{"an asset is unknown", func(s *scene, both ...option) {
		s.expectMention(s.expect(s.machine(both...).payDeal(s.payroll("NONE.1.0")), refused), "NONE.1.0")
	}},
	{"a name was paid in a pruned block", func(s *scene, both ...option) {
		o := s.order("order-1")
		s.expect(s.caller().pay(o), paid)
		blockReads := func(r *request) bool { return strings.HasPrefix(r.path, "/blocks/") }
		s.front.become(on(blockReads, s.chain.refusing("pruned"), edited(s.honest, prunedTicket)))
		s.expect(s.caller(both...).pay(o), paid)
	}},
	{"an asset is unknown in a halt", func(s *scene, both ...option) {
		s.front.become(s.halted(newEvent()))
		s.expectMention(s.expect(s.machine(both...).payDeal(s.payroll("NONE.1.0")), refused), "NONE.1.0")
	}},
	{"a name is cancelled", func(s *scene, both ...option) {
		s.expect(s.machine(both...).cancelTicket("order-1"), cancelled)
	}},
	{"a name is looked up", func(s *scene, both ...option) {
		s.expectStatus(s.machine(both...).lookUp("order-1"), "unused")
	}},
	{"a balance is read", func(s *scene, both ...option) {
		s.expectBalance(s.machine(both...).balance(s.payee), 0)
	}},
}

// otherNodes are the states of the node that is listed beside the scene's front gateway.
var otherNodes = []struct {
	name    string
	start   func(*scene) *gateway
	options []option
}{
	{"healthy", func(s *scene) *gateway { return s.gateway(func(r *request) *answer { return s.front.behaviour()(r) }) }, nil},
	{"refusing", (*scene).down, nil},
	{"silent", func(s *scene) *gateway { return s.gateway(frozen) }, []option{usualFirstTimeout}},
}

func otherNodeScenarios() (all []scenario) {
	for _, outcome := range pairOutcomes {
		for _, other := range otherNodes {
			for position, place := range []string{"first", "second"} {
				name := fmt.Sprintf("%s beside a %s %s node", outcome.name, other.name, place)
				all = append(all, scenario{name, allClients, func(s *scene) {
					nodes := slices.Insert([]*gateway{s.front}, position, other.start(s))
					outcome.play(s, slices.Concat(other.options, []option{via(nodes...), pinnedTo(s.genesis)})...)
				}})
			}
		}
	}
	return all
}

// halted is a node of a halted chain: it is not synced, keeps transactions pending, and says why. It fires waited at the
// third submission, when the caller has had the reason.
func (s *scene) halted(waited *event) behaviour {
	const why = "no quorum"
	var submitted atomic.Int64
	pending := edited(s.chain.withholding, func(body object) {
		body["delay"] = "it waits for the chain, which has halted: " + why
		if submitted.Add(1) >= 3 {
			waited.fire()
		}
	})
	status := edited(s.honest, func(body object) { body["warnings"] = []object{{"reason": "ChainHalted", "message": why}} })
	serve := on(submissions, pending, on(func(r *request) bool { return r.path == "/status" }, status, s.honest))

	return func(r *request) *answer {
		a := serve(r)
		if a != nil {
			a.header.Set(syncedHeader, "false")
		}
		return a
	}
}
