package client

import (
	"context"
	"crypto"
	"errors"
	"fmt"
	"time"

	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

// ErrExpired means that an approval file can no longer become final. Propose it again under the same name.
var ErrExpired = errors.New("it has expired")

// Propose returns the file in which a deal collects its approvals, without any. d.For is its sender. Pass the file on
// with its method Marshal and [approval.Parse]; the command line and the other clients read it too.
//
// A validFor of 0 is seven days, or an hour if another account gives. Of all files and payments of one sender and name,
// at most one becomes final. The file carries the name.
//
// If an alias of the name is used, the error is [ErrPaid], [ErrCancelled] or [ErrOtherPayment]. While one is pending, it
// is [ErrOutcomeUnknown].
func (n *Network) Propose(ctx context.Context, name string, d Deal, validFor time.Duration) (*approval.File, error) {
	o, err := n.dealOrder(d.For, name, d)
	if err != nil {
		return nil, err
	}

	n.warnIfPOSIsImplied(ctx, name, d.Parts...)
	file, err := n.propose(ctx, o, validFor)
	if err != nil {
		return nil, fmt.Errorf("propose %s: %w", name, withoutForeignCause(ctx, err))
	}
	return file, nil
}

// ProposeCancellation returns a file that cancels one ticket of a name, and logs a warning that
// [Network.ProposeCancellations] is safer. The name is cancelled when [Network.Send] returns a receipt or [ErrCancelled]
// for the file. If an alias of the name is pending, the file is for that alias. If no ticket of the name is taken, it is
// for the [settlement.VisibleName].
func (n *Network) ProposeCancellation(ctx context.Context, name string, account chain.Address) (*approval.File, error) {
	o, err := n.cancellationOrder(account, name)
	if err != nil {
		return nil, err
	}

	file, err := n.propose(ctx, o, 0)
	if err != nil {
		return nil, fmt.Errorf("propose to cancel %s: %w", name, withoutForeignCause(ctx, err))
	}
	warnOfOneTicket(ctx, name)
	return file, nil
}

// ProposeCancellations is [Network.Cancel] for an account that needs several signatures. It returns a file for each
// ticket of the name and its [settlement.Aliases] that is not cancelled yet. Approve and send them in order. The chain
// then refuses even an approval file that has lost its name. The error is [ErrPaid] if a payment was first.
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

	var pending, unused []*approval.File // a pending payment keeps its aliases' files from being approved
	for _, name := range append([]string{o.name}, settlement.Aliases(o.name)...) {
		ticket, err := n.readTicket(ctx, o.want.From, name, shownTickets{})
		switch {
		case err != nil:
			return nil, err
		case ticket.leavesOpen(&o.want):
			continue
		case ticket.UsedBy != nil:
			return nil, ticket.refusal(&o.want)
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
	if err != nil {
		return nil, err
	}
	if account.Protocol < chain.Version3 {
		return nil, errNoTickets
	}
	return account, nil
}

func (n *Network) newFile(ctx context.Context, o *order, account *api.Account, validFor time.Duration) (*approval.File, error) {
	fee, err := feeOfFile(ctx, n.RetryingNode(), o, client.Fee(account, n.minFee))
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

// feeOfFile is the fee for the most approvals that an order can need. That of a cancellation outbids a pending payment.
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
	// ValidUntil accepts an expiry up to this time. Without it, an account does not give in another account's deal that
	// is valid for more than two hours: the error is [approval.ErrLongExpiry].
	ValidUntil time.Time
}

// Approve adds a key's approval to a file if it is still missing, drops approvals that no longer count, and returns who
// has yet to approve. It sends nothing. The error is [approval.ErrNotAsked] if the key does not count. A file
// whose name has a used or pending alias is refused as by [Network.Propose].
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
	if err := n.checkAliases(ctx, file); err != nil {
		return nil, err
	}
	if account == file.Tx.From {
		warnIfNameless(ctx, file)
	}
	if _, err := file.Approve(ctx, agreement, account, key.address, key.sign); err != nil {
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

// Send sends a complete file and returns when its payments are final, with the results of [Network.Pay]. Anyone may call
// it, any number of times. An incomplete file is refused with the code not_agreed, and an old one with [ErrExpired].
// The aliases of a file's name count as they do for Pay.
//
// Anyone who holds a refused file can still make it final until it expires. Only [Network.Cancel] prevents that.
func (n *Network) Send(ctx context.Context, file *approval.File) (*Receipt, error) {
	if err := n.checkChain(file); err != nil {
		return nil, err
	}
	if _, err := approval.Parse(file.Marshal()); err != nil { // the caller may have changed its fields
		return nil, err
	}

	warnIfNameless(ctx, file)
	n.findStaleNodes(ctx)
	held := &stored{raw: file.Signed(), tx: &file.Tx, unaccepted: true}
	o := &order{name: file.VerifiedName(), want: file.Tx}
	call := &ticketCall{order: o, held: held, net: n, node: n.RetryingNode()}
	receipt, err := call.run(ctx)
	if err != nil {
		return nil, fmt.Errorf("transaction %s: %w", file.Tx.ID(), err)
	}
	return receipt, nil
}
