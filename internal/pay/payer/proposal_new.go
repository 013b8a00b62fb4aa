package payer

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"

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
	if used := t.used(); used != nil {
		sent, err := t.reportUsed(used, isFulfilledBy)
		if err != nil {
			return resultOf(sent, err)
		}
		c.warn("%s is final already, and needs no approval", t.label)
		return proposalResult(ctx, t, t.standIn(sent), Paid) // so that a script's next step finds its file
	}
	if err := t.refuseRivals(cmp.Or(t.pending(), t.stored()), isFulfilledBy); err != nil {
		return resultOf(nil, err)
	}

	tx, err := t.complete(ctx, func(tx *chain.Tx) error { return t.setTermsForFile(ctx, tx) })
	if err == nil && !c.order.InPayroll { // the invoices of a run are read together
		err = c.refusePaidInvoices(ctx, t.sender, tx)
	}
	if err != nil {
		return resultOf(nil, t.classify(err))
	}
	return proposalResult(ctx, t, tx, Proposed)
}

// standIn returns the transaction for the file of a payment that is final. If no node shows that, it is one with the
// same content, which the name's record keeps from ever being paid.
func (t *ticket) standIn(final *Sent) *chain.Tx {
	tx := new(*final.Tx)
	if !final.Pruned {
		return tx
	}
	tx.Nonce, tx.ValidUntil = t.Nonce, fileExpiry(t.sender, tx)
	if t.claim.role == roleSingle {
		settlement.NameOf(t.Genesis, t.claim.name).SetSingle(tx, nil)
	}
	return tx
}

// ticketForFile returns the ticket for the order's approval file, which requires a name. Only a change of keys may lack
// one, and gets a random ticket: it has a serial number, which the chain accepts only once.
func ticketForFile(ctx context.Context, c *call) (*ticket, error) {
	from := c.order.Tx.From
	if c.order.Name != "" {
		return c.openOrder(ctx)
	}
	if c.order.Tx.Kind != chain.TxKeys {
		return nil, errors.New("a proposal needs a name, so that the chain pays it once")
	}
	nonce, err := chain.TicketFor(c.genesis, rand.Text())
	if err != nil {
		return nil, err
	}
	of := claim{own: nonce}
	return c.open(ctx, of.record(from), of, &c.order.Tx, c.order.ProposeAs)
}

// setTermsForFile sets the fee and the expiry of a transaction for an approval file. The approvals sign both, so neither
// can change later. By default, the fee therefore covers the most approvals that can be needed, and the expiry leaves time
// to collect them.
func (t *ticket) setTermsForFile(ctx context.Context, tx *chain.Tx) error {
	weight, err := t.call.maxWeight(ctx, tx)
	if err != nil {
		return err
	}
	if tx.Fee, err = t.call.feeOf(t.sender, weight); err != nil {
		return err
	}
	if least := client.Fee(t.sender) * weight; tx.Fee < least && tx.Kind != chain.TxEnter {
		t.call.warn("--fee is below the %s POS that all approvals can cost, and a file's fee cannot be raised",
			chain.FormatPOS(least))
	}

	tx.ValidUntil = fileExpiry(t.sender, tx)
	if t.call.order.Expiry.Given {
		tx.ValidUntil, err = t.call.order.Expiry.resolveFinite(t.sender)
	}
	return err
}

func fileExpiry(from *api.Account, tx *chain.Tx) uint64 {
	return client.Until(from, approval.Validity(tx))
}

// checkChain refuses a file of another chain.
func (c *call) checkChain(file *approval.File, path string) error {
	if file.Genesis == c.genesis {
		return nil
	}
	return AsRefused(fmt.Errorf("%s is for chain %s, and the node at %s belongs to chain %s: name another with --node",
		path, file.Genesis.Short(), c.nodes.Address(), c.genesis.Short()))
}

func proposalResult(ctx context.Context, t *ticket, tx *chain.Tx, outcome Outcome) Result {
	file, err := t.newFile(tx, t.claim.name)
	if err != nil {
		return resultOf(nil, err)
	}
	p, err := newProposal(ctx, t, file, t.call.order.ProposeAs)
	if err != nil {
		return resultOf(nil, err)
	}
	return Result{Outcome: outcome, Proposal: p, HasVersion3: true}
}

// Open returns the proposal in an approval file that was read from path. name may be empty. Otherwise Open refuses a file
// unless the chain lets the signer's account pay only once under that name.
func (e *Engine) Open(ctx context.Context, file *approval.File, path, name string, terms Terms) (*Proposal, error) {
	c := e.newCall(Order{Name: name, Terms: terms})
	if err := c.checkChain(file, path); err != nil {
		return nil, err
	}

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
	t, err := c.open(ctx, named, claimOf(c.genesis, file.Name, &file.Tx), &file.Tx, path)
	if err != nil {
		return nil, err
	}
	if err := t.refuseNameOfPartner(ctx); err != nil {
		return nil, err
	}
	if t.used() == nil && e.config.Outbox.ReadOnly && file.LacksName() {
		c.warn("%v", NamelessError(path))
	}
	p, err := newProposal(ctx, t, file, path)
	if err != nil {
		return nil, err
	}
	p.keysChanged = keysChanged && t.used() == nil
	return p, nil
}

func newProposal(ctx context.Context, t *ticket, file *approval.File, path string) (*Proposal, error) {
	t.want = &file.Tx
	agreement, err := t.call.readAgreement(ctx, &file.Tx)
	if err != nil {
		return nil, t.classify(err)
	}
	p := &Proposal{File: file, Agreement: agreement, path: path, ticket: t, signer: t.call.order.Signer}
	if used := t.used(); used != nil {
		if t.call.order.Preread == nil { // nobody is shown the time of each deal of a run
			p.usedAt = t.call.engine.BlockTime(ctx, used.Height)
		}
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
