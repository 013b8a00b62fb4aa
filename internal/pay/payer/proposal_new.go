package payer

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"

	"github.com/posnet/posnet/internal/pay/outbox"
	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

// propose returns the proposal for an order: an unsigned transaction with a ticket, in an approval file that collects
// the signatures of several keys. It sends nothing.
func propose(ctx context.Context, c *call) Result {
	t, err := ticketForFile(ctx, c)
	if err != nil {
		return c.result(Named(c.order.Name), nil, err)
	}
	if err := c.prepare(ctx); err != nil {
		return resultOf(nil, t.classify(err))
	}

	isFulfilledBy := t.matcher()
	if used := t.onChain.UsedBy; used != nil {
		sent, err := t.reportUsed(used, isFulfilledBy)
		if err != nil {
			return resultOf(sent, err)
		}
		c.warnIfByAlias(ctx, sent, nil)
		c.warn("%s is final already, and needs no approval", t.label)
		return proposalResult(ctx, t, sent.Tx, Paid) // so that a script's next step finds its file
	}
	if err := t.refuseLostCancellation(); err != nil {
		return resultOf(nil, err)
	}
	if earlier := cmp.Or(t.pending(), t.stored()); earlier != nil && !isFulfilledBy(&earlier.Tx) {
		return resultOf(nil, otherIsPending(t, &earlier.Tx))
	}

	tx, err := t.completeForFile(ctx)
	if err != nil {
		return resultOf(nil, t.classify(err))
	}
	return proposalResult(ctx, t, tx, Proposed)
}

// ticketForFile returns the ticket for the order's approval file, which requires a name. Only a change of keys may lack
// one, and gets a random ticket: it has a serial number, which the chain accepts only once.
func ticketForFile(ctx context.Context, c *call) (*ticket, error) {
	from := c.order.Tx.From
	if c.order.Name != "" {
		return c.readTicket(ctx, from, c.order.Name)
	}
	if c.order.Tx.Kind != chain.TxKeys {
		return nil, errors.New("a proposal needs a name, so that the chain pays it once")
	}
	nonce, err := chain.TicketFor(c.genesis, rand.Text())
	if err != nil {
		return nil, err
	}
	return c.openTicket(ctx, outbox.Ticket{Account: from, From: from, Nonce: nonce}, c.order.ProposeAs)
}

// completeForFile returns the order's transaction for an approval file. The approvals sign its fee and its expiry, so
// neither can change later. By default, the fee therefore covers the most approvals that can be needed, and the expiry
// leaves time to collect them.
func (t *ticket) completeForFile(ctx context.Context) (*chain.Tx, error) {
	tx := t.call.order.Tx
	tx.Nonce = t.Nonce
	weight, err := t.call.maxWeight(ctx, &tx)
	if err != nil {
		return nil, err
	}
	if tx.Fee, err = t.call.feeOf(t.sender, weight); err != nil {
		return nil, err
	}
	if least := client.Fee(t.sender) * weight; tx.Fee < least && tx.Kind != chain.TxEnter {
		t.call.warn("--fee is below the %s POS that all approvals can cost, and a file's fee cannot be raised",
			chain.FormatPOS(least))
	}

	tx.ValidUntil = fileExpiry(t.sender, &tx)
	if t.call.order.Expiry.Given {
		if tx.ValidUntil, err = t.call.order.Expiry.resolveFinite(t.sender); err != nil {
			return nil, err
		}
	}

	// Only [Order.Fill] looks at these. They have ordinary nonces and cannot use the ticket, so one that cannot be read
	// is no reason to stop.
	inFlight, _ := t.call.journal.unfinished()
	return &tx, t.call.fillIn(ctx, t.sender, inFlight, &tx)
}

func fileExpiry(from *api.Account, tx *chain.Tx) uint64 {
	return client.Until(from, approval.Validity(tx))
}

// CancellationOf returns an unsigned file that uses up the ticket of another, even if that is used already. Of the other
// file it reads only the chain, the sender, the ticket and the name. An error carries its outcome.
func (e *Engine) CancellationOf(ctx context.Context, file *approval.File, terms Terms) (*approval.File, error) {
	label := cmp.Or(PaymentName(file.Name), "the request")
	t, err := e.newCall(Order{Terms: terms}).ownTicketOfFile(ctx, file, label, outbox.Ticket{})
	if err != nil {
		return nil, err
	}
	tx, err := t.cancellationForFile(ctx)
	if err != nil {
		return nil, AsRefused(err)
	}
	cancellation, err := approval.New(file.Genesis, tx)
	if err != nil {
		return nil, AsRefused(err)
	}
	cancellation.Name = file.Name
	return cancellation, nil
}

// ownTicketOfFile is [call.ticketOfFile] without a look at the aliases of the file's name.
func (c *call) ownTicketOfFile(ctx context.Context, file *approval.File, path string, named outbox.Ticket) (*ticket, error) {
	nameless := *file
	nameless.Name = ""
	return c.ticketOfFile(ctx, &nameless, path, named)
}

// cancellationForFile returns the transaction that cancels the ticket, with an expiry that leaves time to collect
// approvals, and a fee that covers all of them.
func (t *ticket) cancellationForFile(ctx context.Context) (*chain.Tx, error) {
	tx := settlement.TicketCancellation(t.From, t.Nonce, 0, 0)
	tx.ValidUntil = fileExpiry(t.sender, tx)
	weight, err := t.call.maxWeight(ctx, tx)
	if err != nil {
		return nil, err
	}
	return t.completeCancellation(tx, weight)
}

func proposalResult(ctx context.Context, t *ticket, tx *chain.Tx, outcome Outcome) Result {
	file, err := approval.New(t.Genesis, tx)
	if err != nil {
		return resultOf(nil, t.classify(err))
	}
	file.Name = t.paymentName
	p, err := newProposal(ctx, t, file, t.call.order.ProposeAs)
	if err != nil {
		return resultOf(nil, err)
	}
	return Result{Outcome: outcome, Proposal: p, HasVersion3: true}
}

// Open returns the proposal in an approval file that was read from path. name may be empty. Otherwise Open refuses a
// payment of the signer's own account that does not belong to that name.
//
// For another account's transaction, the name only labels the signer's approval. The chain does not know that label, so
// a name requires an outbox.
func (e *Engine) Open(ctx context.Context, file *approval.File, path, name string, terms Terms) (*Proposal, error) {
	if name != "" && e.box == nil {
		return nil, Undecided(outboxError(e.boxErr))
	}
	c := e.newCall(Order{Name: name, Terms: terms})
	c.needsOwnTicket = settlement.CancelsTicket(&file.Tx)

	var confirmed bool
	file.Name, confirmed = nameOfFile(file, name)
	if file.Name == "" && name == "" && !e.config.Outbox.ReadOnly {
		file.Name = c.journal.nameOfWaiting(file)
	}
	named, err := c.recordOfFile(file, path, confirmed)
	if err != nil {
		return nil, err
	}
	if e.config.Outbox.ReadOnly {
		named.Name = "" // nothing is signed, so a name with another nonce is no reason to refuse the file
	}

	// The keys are read before the ticket. If this very change becomes final in between, the ticket then shows that. In the
	// other order, the ticket would be unused and the keys changed, as if another change had been first.
	keysChanged, err := isOutdatedKeysChange(ctx, c.nodes, &file.Tx)
	if err != nil {
		return nil, Undecided(err)
	}
	t, err := c.ticketOfFile(ctx, file, path, named)
	if err == nil && c.needsOwnTicket && t.Nonce != file.Tx.Nonce && t.onChain.UsedBy == nil {
		// A payment that is pending under an alias is what the cancellation is meant to stop, so it is no reason to wait.
		t, err = c.ownTicketOfFile(ctx, file, path, named)
	}
	if err != nil {
		return nil, err
	}
	if t.onChain.UsedBy == nil && e.config.Outbox.ReadOnly && file.LacksName() {
		c.warn("%v", NamelessError(path))
	}
	p, err := newProposal(ctx, t, file, path)
	if err != nil {
		return nil, err
	}
	p.keysChanged = keysChanged && t.onChain.UsedBy == nil
	return p, nil
}

func newProposal(ctx context.Context, t *ticket, file *approval.File, path string) (*Proposal, error) {
	t.inFile = &file.Tx
	agreement, err := t.call.readAgreement(ctx, &file.Tx)
	if err != nil {
		return nil, t.classify(err)
	}
	p := &Proposal{File: file, Agreement: agreement, path: path, ticket: t, signer: t.call.order.Signer}
	if used := t.onChain.UsedBy; used != nil {
		p.usedAt = t.call.engine.BlockTime(ctx, used.Height)
		return p, nil
	}

	if err := t.call.review(ctx, t.sender, &file.Tx); err != nil {
		return nil, t.classify(err)
	}
	p.warnOfOtherFiles()
	return p, nil
}

// isOutdatedKeysChange reports whether a transaction is a change of keys that cannot be sent, because its serial is used.
func isOutdatedKeysChange(ctx context.Context, nodes *client.Client, tx *chain.Tx) (bool, error) {
	if tx.Kind != chain.TxKeys {
		return false, nil
	}
	change, err := tx.KeysChange()
	if err != nil {
		return false, err
	}
	account, err := nodes.Account(ctx, tx.To, false)
	if err != nil {
		return false, err
	}
	return change.Serial <= account.CurrentKeys().Serial, nil
}
