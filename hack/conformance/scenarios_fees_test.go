//go:build unix

package conformance

import (
	"fmt"
	"net/http"
	"path/filepath"
	"strconv"

	"github.com/posnet/posnet/hack/testing/process"
)

var feeScenarios = []scenario{
	{"only the fee changes when it is too low", libraries, func(s *scene) {
		s.front.become(misled(formerFee, s.honest))
		s.expect(s.caller().pay(s.order("order-1")), paid)

		want := s.journal.sightings()[0].tx.Tx
		want.Fee = minFee
		if got := s.lastSent(); got.ID() != want.ID() {
			s.t.Errorf("got %+v, want %+v", got, want)
		}
	}},

	{"a command whose fee is too low pays when it is repeated", commandLine, func(s *scene) {
		o := s.order("order-1")
		s.front.become(misled(formerFee, s.honest))
		s.expect(s.caller().pay(o), paid, refused)
		s.expect(s.caller().pay(o), paid)
	}},

	{"payments continue after a decision raised minFee", allClients, func(s *scene) {
		s.ownChain()
		o := s.order("order-1")
		running := s.knowingChain()
		c, _ := s.unfinished(o)
		s.doubleMinFee()

		s.expect(c.pay(o), paid)
		s.expect(c.pay(s.order("order-2")), paid)
		s.expect(running.pay(s.order("order-3")), paid)
	}},

	{"the transaction with the old fee can still pay the order", allClients, func(s *scene) {
		o := s.order("order-1")
		c, old := s.unfinished(o)

		hasOldFee := func(r *request) bool { return r.tx != nil && r.tx.Tx.Fee == old.Fee }
		overtaken := func(r *request) *answer {
			s.byHand(old)
			return s.honest(r)
		}
		higherFee := showing(func(account object) { account["minFee"] = strconv.Itoa(2 * minFee) }, s.honest)
		s.front.become(on(hasOldFee, s.chain.refusing(lowFee), on(submissions, overtaken, higherFee)))
		s.expectPaidWith(c.pay(o), old.ID())
	}},

	{"the fee stays if minFee is not above it", allClients, func(s *scene) {
		s.front.become(on(submissions, s.chain.refusing(lowFee), s.honest))
		s.expect(s.caller().pay(s.order("order-1")), refused)

		if fee := s.lastSent().Fee; fee != minFee {
			s.t.Errorf("the fee was raised to %d", fee)
		}
	}},

	{"a signer that fails to raise the fee leaves the outcome unknown", allClients, func(s *scene) {
		o := s.order("order-1")
		s.front.become(misled(formerFee, s.honest))
		signer := s.gateway(signing(s.payer))
		c, _ := s.unfinished(o, signedBy(signer))

		signer.become(proxyError(http.StatusInternalServerError))
		s.expect(c.pay(o), unknown)

		signer.become(signing(s.payer))
		s.expect(c.pay(o), paid)
	}},
}

// doubleMinFee lets the validator of the scene's own chain decide it.
func (s *scene) doubleMinFee() {
	decide := process.Command(s.t.Context(),
		posnet, "tx", "decide", "minFee=0.002", "--key-file", filepath.Join(s.chain.dir, "account.pem"),
		"--node", s.chain.running.URL(), "--wait", "--timeout", patience.String(),
	)
	decide.Env = append(decide.Env, "XDG_STATE_HOME="+s.newOutbox())
	if out, err := decide.CombinedOutput(); err != nil {
		s.t.Fatalf("decide minFee: %v: %s", err, out)
	}

	s.must(poll(func() error {
		if fee := *s.account(s.payee).MinFee; fee != 2*minFee {
			return fmt.Errorf("minFee is still %d", fee)
		}
		return nil
	}))
}
