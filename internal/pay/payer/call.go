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

	prepared    bool // the order's transaction is ready to be compared
	hasVersion3 bool // the chain is known to have protocol version 3
	implied     bool // the order gets a ticket only because its outbox implies one
	ticketRead  bool // a node has reported the state of a ticket
}

func (e *Engine) newCall(order Order) *call {
	if order.Tx.From.IsZero() && order.Signer != nil {
		order.Tx.From = order.Signer.Account
	}
	c := &call{engine: e, nodes: e.config.Nodes, genesis: e.genesis, order: order}
	required := e.config.Outbox.isRequired() || order.NeedsOutbox()
	c.journal = &journal{box: e.box, genesis: e.genesis, required: required, warn: c.warn}
	return c
}

// result judges the error, if there is one.
func (c *call) result(about Subject, sent *Sent, err error) Result {
	r := resultOf(sent, c.engine.config.Outbox.judge(err, c.genesis, about))
	r.HasVersion3 = c.hasVersion3
	return r
}

func (c *call) warn(format string, args ...any) {
	if c.order.Warn != nil {
		c.order.Warn(fmt.Sprintf(format, args...))
	}
}

func (c *call) review(ctx context.Context, tx *chain.Tx) error {
	if c.order.Review == nil {
		return nil
	}
	return c.order.Review(ctx, tx)
}

func (c *call) guardQuorum(ctx context.Context, from *api.Account, tx *chain.Tx) error {
	if c.order.KeepsQuorum == nil {
		return nil
	}
	return c.order.KeepsQuorum(ctx, from, tx)
}

// prepare runs the preparation of the order, once.
func (c *call) prepare(ctx context.Context) error {
	if c.prepared {
		return nil
	}
	c.prepared = true
	if c.order.Prepare == nil {
		return nil
	}
	return c.order.Prepare(ctx, &c.order.Tx)
}

// completeAlone sets the fee and the expiry of a transaction that one key signs. It fails if that key is not enough.
func (c *call) completeAlone(ctx context.Context, account *api.Account, tx *chain.Tx) (err error) {
	c.hasVersion3 = account.Protocol >= chain.Version3
	if err := c.checkSuffices(ctx, account, tx); err != nil {
		return err
	}
	if tx.Fee, err = c.feeOf(account, settlement.WeightFor(tx, c.order.Signer.Key)); err != nil {
		return err
	}

	expiry := c.order.Expiry.of
	if chain.IsTicket(tx.Nonce) || tx.Kind.Version() >= chain.Version3 {
		expiry = c.order.Expiry.limited
	}
	if tx.ValidUntil, err = expiry(account); err != nil {
		return err
	}
	return c.review(ctx, tx)
}

// fillIn adds what an order takes from the state of the chain, and guards the quorum.
func (c *call) fillIn(ctx context.Context, account *api.Account, kept []*outbox.Entry, tx *chain.Tx) error {
	if err := refuseWaitingPayroll(c.journal, account, c.order.Name); err != nil {
		return err
	}

	if c.order.Fill != nil {
		if err := c.order.Fill(ctx, account, kept, tx); err != nil {
			return err
		}
	}
	if c.order.ChangesSet {
		return c.guardQuorum(ctx, account, tx)
	}
	return nil
}

func (c *call) submit(ctx context.Context, raw []byte, hold bool) (*api.Outcome, error) {
	if hold {
		return c.nodes.Poll(ctx, raw)
	}
	return c.nodes.Put(ctx, raw, 0)
}

// notFinal explains a transaction that is pending when the call has to end, and names the next step.
func (c *call) notFinal(ctx context.Context, id chain.Hash, next string) error {
	ended := "interrupted"
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		ended = fmt.Sprintf("not final within --timeout %s", c.engine.config.Timeout)
	}
	return AsUnknown(fmt.Errorf("%s; %s; %s", ended, c.nodes.WhyPending(ctx, id), next))
}
