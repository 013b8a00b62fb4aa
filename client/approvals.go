package client

import (
	"cmp"
	"context"
	"crypto"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

// ErrExpired means that an approval file can no longer become final. Propose it again under the same name.
var ErrExpired = errors.New("it has expired")

// Propose returns a new approval file for a deal, with no approvals yet. d.For is the sender, and name is the
// idempotency key. Pass the file on with its method Marshal and [approval.Parse]; the command line and the other
// clients read it too.
//
// A validFor of 0 means seven days, or an hour if an account other than the sender pays in the deal. The file contains
// the name, and its transaction has the name's ticket as its nonce. So of all files and payments with the ticket of one
// sender and name, at most one becomes final.
//
// If a final transaction has used the name, the error is [ErrPaid], [ErrCancelled] or [ErrOtherPayment]. While a run of
// that name is pending, it is [ErrOutcomeUnknown]. A new name must pass [settlement.CheckNewName], and has at most
// [approval.MaxNameBytes].
func (n *Network) Propose(ctx context.Context, name string, d Deal, validFor time.Duration) (*approval.File, error) {
	o, err := n.dealOrder(d.For, name, d)
	if err != nil {
		return nil, err
	}

	file, err := n.propose(ctx, o, validFor)
	if err != nil {
		return nil, fmt.Errorf("propose %s: %w", name, withoutForeignCause(ctx, err))
	}
	return file, nil
}

// ProposeCancellation returns an approval file that cancels a name. The name is cancelled when [Network.Send] returns a
// receipt or [ErrCancelled] for the file.
//
// A name has several tickets, such as one for a payment and one for a run, and the file uses up only one of them: one
// that is pending, if there is any. Prefer [Network.ProposeCancellations], after which the chain itself refuses them all.
func (n *Network) ProposeCancellation(ctx context.Context, name string, account chain.Address) (*approval.File, error) {
	o, err := n.cancellationOrder(account, name)
	if err != nil {
		return nil, err
	}

	file, err := n.propose(ctx, o, 0)
	if err != nil {
		return nil, fmt.Errorf("propose to cancel %s: %w", name, withoutForeignCause(ctx, err))
	}
	return file, nil
}

// ProposeCancellations is [Network.Cancel] for an account that needs several signatures. It returns a file for each
// ticket of the name that is not cancelled yet. Approve and send them in order. The error is [ErrPaid] if a payment has
// already used one of the tickets.
func (n *Network) ProposeCancellations(ctx context.Context, name string, account chain.Address) ([]*approval.File, error) {
	o, err := n.cancellationOrder(account, name)
	if err != nil {
		return nil, err
	}

	files, err := n.proposeEveryTicket(ctx, o)
	if err != nil {
		return nil, fmt.Errorf("propose to cancel %s: %w", name, withoutForeignCause(ctx, err))
	}
	return files, nil
}

func (n *Network) proposeEveryTicket(ctx context.Context, o *order) ([]*approval.File, error) {
	account, err := n.senderOfFile(ctx, o)
	if err != nil {
		return nil, err
	}

	// The files for pending tickets come first. While a payment is pending with one ticket, Approve refuses the files
	// for its aliases, so that payment must be cancelled before them.
	var pending, unused []*approval.File
	for _, name := range append([]string{o.name}, settlement.Aliases(o.name)...) {
		ticket, err := n.readTicket(ctx, o.want.From, name, shownTickets{})
		switch {
		case err != nil:
			return nil, err
		case ticket.leavesOpen(&o.want):
			continue
		case ticket.UsedBy != nil:
			return nil, n.refusal(ctx, o, ticket)
		}

		file, err := n.newFile(ctx, o.renamed(name, ticket.Ticket.Ticket), account, approval.Validity(&o.want))
		switch {
		case err != nil:
			return nil, err
		case ticket.Pending != nil:
			pending = append(pending, file)
		default:
			unused = append(unused, file)
		}
	}
	return append(pending, unused...), nil
}

func (n *Network) propose(ctx context.Context, o *order, validFor time.Duration) (*approval.File, error) {
	switch {
	case validFor < 0:
		return nil, fmt.Errorf("its validity of %s is negative", validFor)
	case validFor == 0:
		validFor = approval.Validity(&o.want)
	case validFor < time.Second:
		warnOfShortValidity(ctx, validFor)
	}

	account, err := n.senderOfFile(ctx, o)
	if err != nil {
		return nil, err
	}
	o, err = n.orderToPropose(ctx, o)
	if err != nil {
		return nil, err
	}
	if err := o.confirmAssets(ctx, n.assetNames); err != nil {
		return nil, err
	}
	return n.newFile(ctx, o, account, validFor)
}

// senderOfFile checks that an order can be proposed, and returns the account of its sender.
func (n *Network) senderOfFile(ctx context.Context, o *order) (*api.Account, error) {
	if o.want.From.IsZero() {
		return nil, errors.New("its sender is missing: set For")
	}
	if err := o.check(); err != nil {
		return nil, err
	}

	account, err := n.RetryingNode().Account(ctx, o.want.From, false)
	if err == nil && awaitsFirstBlock(account) {
		account, err = n.awaitFirstBlock(ctx, o.want.From)
	}
	if err != nil {
		return nil, err
	}
	if account.Protocol < chain.Version3 {
		return nil, lacksTickets(account)
	}
	return account, nil
}

func (n *Network) newFile(ctx context.Context, o *order, account *api.Account, validFor time.Duration) (*approval.File, error) {
	fee, err := feeOfFile(ctx, n.RetryingNode(), o, client.Fee(account))
	if err != nil {
		return nil, err
	}
	tx := o.want
	tx.Fee = fee
	tx.ValidUntil = client.Until(account, validFor)

	file, err := approval.New(n.genesis, settlement.WithoutPOS(&tx, uint64(account.Balance), n.validator))
	if err != nil {
		return nil, err
	}
	file.Name = o.name
	return file, nil
}

// feeOfFile returns the fee for a new approval file. The minimum fee grows with the number of approvals, and the fee
// cannot change once it is signed, so it covers the most approvals that the order can need. The fee of a cancellation
// is also high enough to replace a payment that is pending with the same ticket.
func feeOfFile(ctx context.Context, node *client.Client, o *order, minFee uint64) (uint64, error) {
	agreement, err := approval.ReadAgreement(ctx, node, &o.want)
	if err != nil {
		return 0, err
	}

	weight := o.want.Weight(agreement.MostApprovals())
	if !settlement.CancelsTicket(&o.want) {
		return max(o.fee, minFee*weight), nil
	}
	ticket, err := node.LookUpTicket(ctx, o.want.From, o.want.Nonce)
	if err != nil {
		return 0, err
	}
	return settlement.CancellationFee(minFee, weight, ticket.Pending), nil
}

// Missing lists who has yet to approve a file, by the keys that the accounts have now. It is empty for a complete file.
func (n *Network) Missing(ctx context.Context, file *approval.File) ([]chain.Missing, error) {
	agreement, err := n.agreement(ctx, file)
	if err != nil {
		return nil, err
	}
	return file.Missing(agreement), nil
}

// ApproveOptions are the settings of [Network.Approve].
type ApproveOptions struct {
	// For is the account for which the key approves. Zero is the key's own.
	For chain.Address
	// ValidUntil is the latest expiry that the approver accepts. It matters if the account pays in a deal whose sender
	// is another account, because only the sender can cancel a deal. By default, Approve refuses such a deal with
	// [approval.ErrLongExpiry] if it is valid for more than two hours.
	ValidUntil time.Time
}

// Approve adds a key's approval to a file if it is still missing, drops approvals that are no longer valid, such as
// those of replaced keys, and returns who has yet to approve. It sends nothing. The error is [approval.ErrNotAsked] if
// the key is not one of those that can approve the transaction. If the file's name is already used, it is refused with
// the same errors as in [Network.Propose]. To approve a payment for its sender, the file needs its name: if it has lost
// that, set file.Name.
//
// It signs whatever the file says, so check file.Tx and its Payments first.
func (n *Network) Approve(
	ctx context.Context, signer crypto.Signer, file *approval.File, options ApproveOptions,
) ([]chain.Missing, error) {
	missing, err := n.approve(ctx, signer, file, options)
	return missing, withoutForeignCause(ctx, err)
}

func (n *Network) approve(
	ctx context.Context, signer crypto.Signer, file *approval.File, options ApproveOptions,
) ([]chain.Missing, error) {
	key, err := keyOf(signer)
	if err != nil {
		return nil, err
	}
	agreement, err := n.agreement(ctx, file)
	if err != nil {
		return nil, err
	}

	account := orElse(options.For, key.address)
	accepted := uint64(max(options.ValidUntil.UnixMilli(), 0))
	if err := approval.CheckExpiry(&file.Tx, account, time.Now(), accepted); err != nil {
		return nil, err
	}
	if err := n.checkApproval(ctx, file, account); err != nil {
		return nil, fmt.Errorf("approve %s: %w", cmp.Or(file.VerifiedName(), file.Tx.ID().String()), err)
	}

	_, err = file.Approve(ctx, agreement, account, key.address, key.sign)
	if errors.Is(err, approval.ErrNotAsked) && options.For.IsZero() {
		return nil, fmt.Errorf("%w; to approve for another account, such as the sender %s, set ApproveOptions.For", err, file.Tx.From)
	}
	if err != nil {
		return nil, err
	}
	return file.Missing(agreement), nil
}

// Merge adds to a file the approvals of its copies that it still lacks, drops those that no longer count, and returns
// who has yet to approve. If a copy holds another transaction, the error is [approval.ErrOtherTransaction]. After any
// error, the file is unchanged.
func (n *Network) Merge(ctx context.Context, file *approval.File, copies ...*approval.File) ([]chain.Missing, error) {
	agreement, err := n.agreement(ctx, file)
	if err != nil {
		return nil, err
	}

	merged := *file
	merged.Name = file.VerifiedName()
	merged.DropVoid(agreement)
	for i, other := range copies {
		if other == nil {
			return nil, fmt.Errorf("merge copy %d: it is nil", i+1)
		}
		verified, err := approval.Parse(other.Marshal()) // the caller may have changed its fields
		if err == nil {
			err = merged.Merge(agreement, verified)
		}
		if err != nil {
			return nil, fmt.Errorf("merge copy %d: %w", i+1, err)
		}
	}

	*file = merged
	return file.Missing(agreement), nil
}

func (n *Network) agreement(ctx context.Context, file *approval.File) (chain.Agreement, error) {
	if err := n.checkChain(file); err != nil {
		return nil, err
	}
	return approval.ReadAgreement(ctx, n.RetryingNode(), &file.Tx)
}

func (n *Network) checkChain(file *approval.File) error {
	if file == nil {
		return errors.New("the file is nil: give the result of Propose or of approval.Parse")
	}
	if file.Genesis != n.genesis {
		return fmt.Errorf("the file is for the chain %s, and the nodes belong to %s", file.Genesis.Short(), n.genesis.Short())
	}
	return nil
}

// Send sends a complete file and returns when its payments are final, with the results of [Network.Pay]. Anyone may
// call it, any number of times. An incomplete file is refused with the code not_agreed, and an expired one with
// [ErrExpired]. A file in which only the sender pays needs its name, unless its ticket is already used: if it has lost
// the name, set file.Name.
//
// Anyone who holds a refused file can still make it final until it expires. Only [Network.Cancel] prevents that.
func (n *Network) Send(ctx context.Context, file *approval.File) (*Receipt, error) {
	if err := n.checkChain(file); err != nil {
		return nil, err
	}
	if _, err := approval.Parse(file.Marshal()); err != nil { // the caller may have changed its fields
		return nil, err
	}

	n.findStaleNodes(ctx)
	held := &stored{raw: file.Signed(), tx: &file.Tx, unaccepted: true}
	o := &order{name: file.VerifiedName(), want: file.Tx}
	othersPay := slices.ContainsFunc(file.Tx.Payments(), func(p chain.Part) bool { return p.From != file.Tx.From })
	call := &ticketCall{order: o, held: held, nameless: file.LacksName() && !othersPay, net: n, node: n.RetryingNode()}
	receipt, err := call.run(ctx)
	if err != nil {
		return nil, fmt.Errorf("transaction %s: %w", file.Tx.ID(), err)
	}
	return receipt, nil
}
