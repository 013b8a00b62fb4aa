//go:build unix

package conformance

import (
	"net/http"
	"os"

	"github.com/posnet/posnet/hack/testing/process"
)

var chainScenarios = []scenario{
	{"another chain reports the payment as replaced", allClients, foreignReplacement(unchanged)},
	{"another chain without headers reports the payment as replaced", allClients, foreignReplacement(undescribed)},
	{"another chain reports the payment as final", allClients, foreignFinal(unchanged)},
	{"another chain without headers reports the payment as final", allClients, foreignFinal(undescribed)},

	{"the genesis hash selects the chain", allClients, func(s *scene) {
		foreign := s.gateway(shared.foreign.serve)
		s.expect(s.caller(via(foreign, s.front), pinnedTo(s.genesis)).pay(s.order("order-1")), paid)
	}},

	{"nothing is sent if no node has the genesis hash", allClients, func(s *scene) {
		asked := newEvent()
		s.front.become(firing(asked, shared.foreign.serve))
		s.expect(s.payShortly(asked, s.order("order-1"), pinnedTo(s.genesis)), refused, unknown)
		s.expectNothingSent()
	}},

	{"a payment is made again on a chain that was restored from before it", allClients, func(s *scene) {
		s.ownChain()
		restore := s.backUp()
		o := s.order("order-1")
		s.expect(s.caller().pay(o), paid)
		restore()

		s.expect(s.caller().pay(o), paid)
	}},

	{"a payment is signed again if the restored chain has used its nonce", allClients, func(s *scene) {
		s.ownChain()
		restore := s.backUp()
		o := s.order("order-1")
		s.stored(o)
		s.expect(s.caller().pay(o), paid)
		restore()

		s.byHand(s.other(1))
		s.expect(s.caller().pay(o), paid)
	}},
}

func unchanged(b behaviour) behaviour { return b }

// useForeignNonce uses the payer's first nonce on the other chain.
func (s *scene) useForeignNonce() {
	s.must(shared.foreign.finalise(sign(s.payer, s.status(shared.foreign).GenesisHash, s.other(1))))
}

// foreignReplacement loses the answers about a final payment, while the second node says that it was replaced.
func foreignReplacement(proxy func(behaviour) behaviour) func(*scene) {
	return func(s *scene) {
		s.useForeignNonce()
		s.stored(s.order("order-1"))
		faulty := thenDoing(lost(s.honest, proxyError(http.StatusBadGateway)), s.finalise)
		s.front.become(on(first(2, submissions), faulty, s.honest))
		s.payBeside(proxy(shared.foreign.serve))
	}
}

// foreignFinal makes the payment final on the other chain only. An ID does not depend on the chain.
func foreignFinal(proxy func(behaviour) behaviour) func(*scene) {
	return func(s *scene) {
		genesis := s.status(shared.foreign).GenesisHash
		copyOver := func(r *request) {
			if err := shared.foreign.finalise(sign(s.payer, genesis, r.tx.Tx)); err != nil {
				s.t.Error(err)
			}
		}
		faulty := thenDoing(proxyError(http.StatusBadGateway), copyOver)
		s.front.become(on(first(2, submissions), faulty, s.honest))
		s.payBeside(proxy(shared.foreign.serve))
	}
}

// payBeside pays with a foreign second node. That node is silent until the payment is signed: a client that finds the
// first node too slow would otherwise be right to choose the other chain.
func (s *scene) payBeside(foreign behaviour) {
	s.t.Helper()
	unsigned := func(*request) bool { return len(s.journal.sightings()) == 0 }
	second := s.gateway(on(unsigned, reset, foreign))
	s.expect(s.caller(via(s.front, second)).pay(s.order("order-1")), paid)
}

// backUp copies the scene's own chain. After restore, the chain is higher than before, and has other blocks.
func (s *scene) backUp() (restore func()) {
	n := s.chain
	backup := n.dir + "-backup"
	n.stop()
	s.must(process.Command(s.t.Context(), "cp", "-pR", n.dir, backup).Run())
	s.must(n.start())
	s.must(n.reach(1))

	return func() {
		reached := s.status(n).Height
		n.stop()
		s.must(os.RemoveAll(n.dir))
		s.must(os.Rename(backup, n.dir))
		s.must(n.start())
		s.must(n.reach(reached + 1))
		s.journal.forgetCalls()
	}
}
