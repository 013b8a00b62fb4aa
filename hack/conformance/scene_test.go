//go:build unix

package conformance

import (
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/keys"
)

// scene is what one test owns: an account, an outbox, gateways and callers.
type scene struct {
	t       *testing.T
	client  *client
	journal *journal
	names   *names
	dir     string
	outbox  string
	payer   keys.PrivateKey
	keyFile string
	payee   chain.Address

	chain   *node // the validator
	genesis chain.Hash
	front   *gateway // the default node of callers; honest at first
	// left are the transactions that an earlier release has stored, and may have sent.
	left []*chain.SignedTx
}

func newScene(t *testing.T, c *client) *scene {
	s := &scene{
		t:       t,
		client:  c,
		journal: &journal{began: time.Now()},
		names:   newNames(),
		dir:     t.TempDir(),
		payee:   addressOf(newKey()),
	}
	t.Cleanup(func() {
		if t.Skipped() && len(s.journal.allCalls()) > 0 {
			t.Error("the test was skipped after it had called a client, and so has no audit")
		}
		if t.Failed() {
			t.Logf("what happened:\n%s", s.journal)
		}
	})

	s.outbox = s.newOutbox()
	s.payFrom(<-shared.payers)
	s.front = s.gateway(nil)
	s.use(shared.main)
	return s
}

func (s *scene) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *scene) newOutbox() string {
	dir, err := os.MkdirTemp(s.dir, "outbox-")
	s.must(err)
	return dir
}

// otherOutbox gives a caller an empty outbox.
func (s *scene) otherOutbox() option {
	dir := s.newOutbox()
	return func(s *settings) { s.Outbox = dir }
}

func (s *scene) saveKey(key keys.PrivateKey) string {
	file := filepath.Join(s.dir, addressOf(key).String()+".pem")
	s.must(os.WriteFile(file, keys.MarshalPrivatePEM(key), 0o600))
	return file
}

func (s *scene) payFrom(key keys.PrivateKey) {
	s.payer = key
	s.keyFile = s.saveKey(key)
}

func (s *scene) use(validator *node) {
	s.chain = validator
	s.genesis = s.status(validator).GenesisHash
	s.heal()
}

// ownChain moves the scene to a new chain, which it may stop and change.
func (s *scene) ownChain() { s.foundChain("--max-idle", "250ms") }

// ownChainAhead is ownChain for a chain that is a day ahead of the clock, and so makes no empty blocks.
func (s *scene) ownChainAhead() { s.foundChain(dayAhead()...) }

func (s *scene) foundChain(genesisFlags ...string) {
	validator, err := found(s.dir, "own", append(funding(s.payer), genesisFlags...)...)
	s.t.Cleanup(validator.stop)
	s.must(err)
	s.use(validator)
}

// join starts another node of the scene's chain.
func (s *scene) join(name string, flags ...string) *node {
	n := s.chain.sibling(s.dir, name, append(flags, "--peers", s.chain.running.Address())...)
	s.must(n.start())
	s.t.Cleanup(n.stop)
	return n
}

// honest forwards a request to the validator.
func (s *scene) honest(r *request) *answer { return s.chain.serve(r) }

func (s *scene) heal() { s.front.become(s.honest) }

func (s *scene) status(n *node) api.Status {
	status, err := n.status()
	s.must(err)
	return status
}

func (s *scene) account(of chain.Address) (a api.Account) {
	s.must(s.chain.get("/accounts/"+of.String(), &a))
	return a
}

// order is a payment of 5 POS whose memo is its name.
func (s *scene) order(name string) order {
	s.names.note(name)
	return order{name: name, to: s.payee, amount: 5 * pos, memo: name}
}

// equalOrder has no memo. Such orders have equal contents, and each pays the invoice that its name spells.
func (s *scene) equalOrder(name string) order { return s.order("").named(name) }

// await waits for an event that one of the calls should cause.
func (s *scene) await(e *event, cause *call) {
	s.t.Helper()
	select {
	case <-e.done:
	case <-cause.done:
		if !isClosed(e.done) {
			s.t.Fatalf("%s ended before the step that the test waits for: %s %s", cause.what, cause.Result, cause.Message)
		}
	case <-time.After(2 * patience):
		s.t.Fatalf("%s did not reach the step that the test waits for", cause.what)
	}
}

// finish waits for a call.
func (s *scene) finish(c *call) *call {
	s.t.Helper()
	select {
	case <-c.done:
	case <-time.After(2 * patience):
		s.t.Fatalf("%s ignores its deadline", c.what)
	}
	return c
}

// expect waits for a call, and ends the test unless it has one of these results.
func (s *scene) expect(c *call, results ...string) *call {
	s.t.Helper()
	if !slices.Contains(results, s.finish(c).Result) {
		s.t.Fatalf("%s: got %s, want %v: %s %s", c.what, c.Result, results, c.Code, c.Message)
	}
	return c
}

func (s *scene) expectAll(result string, calls ...*call) {
	s.t.Helper()
	for _, c := range calls {
		s.expect(c, result)
	}
}

// shortly runs a call that can only end at its deadline. The deadline starts short, and doubles until the call gets
// as far as the event.
func (s *scene) shortly(reached *event, do func(deadline option) *call) *call {
	s.t.Helper()
	for limit := 1500 * time.Millisecond; limit < 2*patience; limit *= 2 {
		c := s.finish(do(within(limit)))
		if isClosed(reached.done) {
			return c
		}
	}
	s.t.Fatal("no call reached the step that the test waits for")
	return nil
}

// payShortly is shortly for a payment by a new caller.
func (s *scene) payShortly(reached *event, o order, options ...option) *call {
	s.t.Helper()
	return s.shortly(reached, func(deadline option) *call { return s.caller(append(options, deadline)...).pay(o) })
}

// payShortly is shortly for a payment by this caller.
func (c *caller) payShortly(reached *event, o order) *call {
	c.scene.t.Helper()
	return c.scene.shortly(reached, func(deadline option) *call { return c.payBefore(o, deadline) })
}

// meanwhile lets a call finish while another one is held. The command line may wait for the other's lock instead.
func (s *scene) meanwhile(c *call) {
	s.t.Helper()
	if !s.client.isCommandLine() {
		s.finish(c)
		return
	}
	select {
	case <-c.done:
	case <-time.After(time.Second):
	}
}

// interrupted kills a caller at the first submission of a payment, which b receives. Only the command line remembers it.
func (s *scene) interrupted(o order, b behaviour, options ...option) chain.Tx {
	s.t.Helper()
	var tx atomic.Pointer[chain.SignedTx]
	sent := newEvent()
	keep := func(r *request) *answer {
		tx.Store(r.transactions()[0])
		return b(r)
	}

	s.front.become(on(submissions, lost(firing(sent, keep), frozen), s.front.behaviour()))

	c := s.caller(options...)
	s.await(sent, c.pay(o))
	c.kill()
	s.heal()
	return tx.Load().Tx
}

// unfinished returns a caller that remembers a payment whose outcome it does not know: the command line in its outbox, and a
// library in its connection. No node has the transaction, but the audit delivers it.
func (s *scene) unfinished(o order, options ...option) (*caller, chain.Tx) {
	s.t.Helper()
	c := s.caller(options...)
	if s.client.isCommandLine() {
		return c, s.interrupted(o, s.chain.withholding, options...)
	}

	sent := newEvent()
	s.front.become(on(submissions, firing(sent, s.chain.withholding), s.front.behaviour()))
	s.expect(c.payShortly(sent, o), unknown)
	s.heal()
	return c, s.lastSent()
}

// knowingChain returns a caller that has paid an order of its own. A library then signs the next ones without a read.
func (s *scene) knowingChain(options ...option) *caller {
	s.t.Helper()
	c := s.machine(options...)
	s.payFirst(c.pay)
	return c
}

// pending starts a call whose transaction has nonce 2, and so stays in the validator's pool until release.
func (s *scene) pending(start func() *call) (waiting *call, tx chain.Tx, release func()) {
	s.t.Helper()
	accepted := newEvent()
	accept := func(r *request) *answer {
		a := s.honest(r)
		if submissions(r) && a.verdict() == "pending" {
			accepted.fire()
		}
		return a
	}
	s.front.become(misled(skippedNonce, accept))

	waiting = start()
	s.await(accepted, waiting)
	return waiting, s.lastSent(), func() { s.byHand(s.other(1)) }
}

// payPending is pending for an order that the outbox holds with an ordinary nonce.
func (s *scene) payPending(o order) (waiting *call, tx chain.Tx, release func()) {
	s.t.Helper()
	s.stored(o, withNonce(2))
	return s.pending(func() *call { return s.caller().pay(o) })
}

// transferPending is pending for a transfer of the command line without a name.
func (s *scene) transferPending(o order) (waiting *call, tx chain.Tx, release func()) {
	s.t.Helper()
	return s.pending(func() *call { return s.caller().transfer(o) })
}

// withheld starts a payment that the gateway keeps from the chain until heal.
func (s *scene) withheld(o order) (waiting *call, tx chain.Tx) {
	s.t.Helper()
	accepted := newEvent()
	s.front.become(on(submissions, firing(accepted, s.chain.withholding), s.honest))
	waiting = s.caller().pay(o)
	s.await(accepted, waiting)
	return waiting, s.lastSent()
}

func (s *scene) lastSent() chain.Tx {
	s.t.Helper()
	sent := s.journal.sightings()
	if len(sent) == 0 {
		s.t.Fatal("no transaction was sent")
	}
	return sent[len(sent)-1].tx.Tx
}

// expectNothingSent fails if any transaction has reached a gateway.
func (s *scene) expectNothingSent() {
	s.t.Helper()
	if sent := s.journal.sightings(); len(sent) > 0 {
		s.t.Fatalf("transaction %s was sent", sent[0].id)
	}
}
