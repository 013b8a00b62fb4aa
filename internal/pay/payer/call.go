package payer

import (
	"context"
	"errors"
	"fmt"

	"github.com/posnet/posnet/internal/pay/outbox"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

// call is one use of the engine: its order, and the steps that both kinds of nonce share. One goroutine owns it.
type call struct {
	engine  *Engine
	nodes   *client.Client
	genesis chain.Hash
	journal *journal
	order   Order

	// losses are the chain's losses (final blocks that a recovery has undone) as of the last [call.readLosses]. An
	// outcome is stored with the losses that were known before it was requested. A loss that occurs during the request
	// is then missing from that list, so the outcome is checked again.
	losses api.Losses

	// seen is the most that a node has told the call. It never decreases.
	seen sight

	isResume bool // it sends again what the outbox has
}

// sight is how much a call has learned about the chain.
type sight int

const (
	// seenNothing: another machine may have paid the name, so an error must not be called a refusal.
	seenNothing sight = iota
	// seenVersion3: the chain has tickets. It becomes [Result.HasVersion3].
	seenVersion3
	// seenTicket: a node has also reported the state of a ticket, so the call knows what other machines have paid.
	seenTicket
)

func (e *Engine) newCall(order Order) *call {
	if order.Tx.From.IsZero() && order.Signer != nil {
		order.Tx.From = order.Signer.Account
	}
	c := &call{engine: e, nodes: e.config.Nodes, genesis: e.genesis, order: order}
	required := e.config.Outbox.isRequired() || order.NeedsOutbox()
	c.journal = &journal{box: e.box, genesis: e.genesis, required: required, warn: c.warn}
	return c
}

// result returns the result of the call. If err does not say whether the payment may have happened, the outcome is
// [Unknown] if an earlier call may have paid the subject, and otherwise [Refused].
func (c *call) result(subject Subject, sent *Sent, err error) Result {
	r := resultOf(sent, c.engine.config.Outbox.classify(err, c.genesis, subject))
	r.HasVersion3 = c.seen != seenNothing
	return r
}

func (c *call) warn(format string, args ...any) {
	if c.order.Warn != nil {
		c.order.Warn(fmt.Sprintf(format, args...))
	}
}

func (c *call) review(ctx context.Context, from *api.Account, tx *chain.Tx) error {
	if c.order.Review == nil {
		return nil
	}
	return c.order.Review(ctx, from, tx)
}

func (c *call) checkQuorum(ctx context.Context, from *api.Account, tx *chain.Tx) error {
	if c.order.KeepsQuorum == nil {
		return nil
	}
	return c.order.KeepsQuorum(ctx, from, tx)
}

// prepare runs the preparation of the order, once.
func (c *call) prepare(ctx context.Context) error {
	prepare := c.order.Prepare
	if prepare == nil {
		return nil
	}
	c.order.Prepare = nil
	err := prepare(ctx, &c.order.Tx)
	if err == nil && c.order.MarkAgain != nil {
		c.order.Again = c.order.MarkAgain(&c.order.Tx)
	}
	return err
}

// completeForOneKey sets the fee and the expiry of a transaction that one key signs. It fails if that key is not enough.
func (c *call) completeForOneKey(ctx context.Context, account *api.Account, tx *chain.Tx) (err error) {
	if account.Protocol >= chain.Version3 {
		c.seen = max(c.seen, seenVersion3)
	}
	if err := c.checkSignerSuffices(ctx, account, tx); err != nil {
		return err
	}
	if tx.Fee, err = c.feeOf(account, settlement.WeightFor(tx, c.order.Signer.Key)); err != nil {
		return err
	}

	expiry := c.order.Expiry.resolve
	if chain.IsTicket(tx.Nonce) || tx.Kind.Version() >= chain.Version3 {
		expiry = c.order.Expiry.resolveFinite
	}
	if tx.ValidUntil, err = expiry(account); err != nil {
		return err
	}
	return c.review(ctx, account, tx)
}

// fillIn adds to tx what the order takes from the state of the chain. It fails if tx would be taken for the cancellation
// of its name, or if tx changes the validator set and does not pass [Terms.KeepsQuorum]. inFlight are the payments of the
// outbox whose outcome is unknown.
func (c *call) fillIn(ctx context.Context, account *api.Account, inFlight []*outbox.Entry, tx *chain.Tx) error {
	if chain.IsTicket(tx.Nonce) && settlement.CancelsTicket(tx) && !c.order.Reusable {
		return fmt.Errorf("nothing was signed: a transfer of POS from %s to itself would cancel its name: "+
			"check the payee, or leave --once out", tx.From)
	}

	if c.order.Fill != nil {
		if err := c.order.Fill(ctx, account, inFlight, tx); err != nil {
			return err
		}
	}
	if c.order.ChangesSet {
		return c.checkQuorum(ctx, account, tx)
	}
	return nil
}

// submit sends a transaction and returns its outcome. With longPoll, the node waits a while before it answers "pending".
func (c *call) submit(ctx context.Context, raw []byte, longPoll bool) (*api.Outcome, error) {
	if longPoll {
		return c.nodes.Poll(ctx, raw)
	}
	return c.nodes.Put(ctx, raw, 0)
}

// notFinalError is the error of a transaction that is pending when the call has to end, and names the next step.
func (c *call) notFinalError(ctx context.Context, id chain.Hash, next string) error {
	ended := "interrupted"
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		ended = fmt.Sprintf("not final within --timeout %s", c.engine.config.Timeout)
	}
	return AsUnknown(fmt.Errorf("%s; %s; %s", ended, c.nodes.WhyPending(ctx, id), next))
}
