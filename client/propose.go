package client

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

// Propose returns a new approval file for a deal, with no approvals yet. d.For is the sender, and name is the
// idempotency key. Pass the file on with its method Marshal and [approval.Parse]; the command line and the other
// clients read it too.
//
// A validFor of 0 means seven days, or an hour if an account other than the sender pays in the deal. Of all files and
// payments with one sender and name, at most one becomes final.
//
// If a final transaction has used the name, the error is [ErrPaid], [ErrCancelled] or [ErrOtherPayment], and if one has paid
// an invoice of the deal, an [InvoicePaidError]. Propose refuses the same new names as [Network.Pay], and those of more than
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

func (n *Network) propose(ctx context.Context, o *order, validFor time.Duration) (*approval.File, error) {
	switch {
	case validFor < 0:
		return nil, fmt.Errorf("its validity of %s is negative", validFor)
	case validFor == 0:
		validFor = approval.Validity(&o.want)
	case validFor < time.Second:
		warnOfShortValidity(ctx, validFor)
	}

	v, err := n.readToPropose(ctx, o)
	if err != nil {
		return nil, err
	}
	if err := n.checkOpen(ctx, o, v); err != nil {
		return nil, err
	}
	if err := o.admit(v); err != nil {
		return nil, err
	}
	if err := o.confirmAssets(ctx, n.assetNames); err != nil {
		return nil, err
	}
	if err := n.checkInvoices(ctx, &o.want); err != nil {
		return nil, err
	}
	return n.newFile(ctx, o, v, validFor)
}

// ProposeCancellation returns the first file of [Network.ProposeCancellations], or [ErrCancelled] if there is none.
func (n *Network) ProposeCancellation(ctx context.Context, name string, account chain.Address) (*approval.File, error) {
	files, err := n.ProposeCancellations(ctx, name, account)
	switch {
	case err != nil:
		return nil, err
	case len(files) == 0:
		return nil, fmt.Errorf("propose to cancel %s: %w", name, ErrCancelled)
	}
	return files[0], nil
}

// ProposeCancellations is [Network.Cancel] for an account that needs several signatures. It returns a file for each
// transaction that the cancellation still needs: usually one, and none if the name is cancelled. Approve and send them in
// order. The error is [ErrPaid] if it is too late.
func (n *Network) ProposeCancellations(ctx context.Context, name string, account chain.Address) ([]*approval.File, error) {
	o, err := n.cancellationOrder(account, name)
	if err != nil {
		return nil, err
	}

	files, err := n.proposeCancellations(ctx, o)
	if err != nil {
		return nil, fmt.Errorf("propose to cancel %s: %w", name, withoutForeignCause(ctx, err))
	}
	return files, nil
}

func (n *Network) proposeCancellations(ctx context.Context, o *order) (files []*approval.File, _ error) {
	v, err := n.readToPropose(ctx, o)
	if err != nil {
		return nil, err
	}
	missing, err := missingCancellations(v)
	if err != nil {
		return nil, err
	}

	for _, tx := range missing {
		o.want = *tx
		if err := o.admit(v); err != nil {
			return nil, err
		}
		file, err := n.newFile(ctx, o, v, approval.Validity(tx))
		if err != nil {
			return nil, err
		}
		files = append(files, file)
	}
	return files, nil
}

// readToPropose checks an order, and reads its name once the chain has a block.
func (n *Network) readToPropose(ctx context.Context, o *order) (*nameView, error) {
	if o.want.From.IsZero() {
		return nil, errors.New("its sender is missing: set For")
	}
	if err := o.check(); err != nil {
		return nil, err
	}

	v, err := n.readName(ctx, o)
	if err != nil || !awaitsFirstBlock(v.account) {
		return v, err
	}
	if err := n.awaitFirstBlock(ctx, o.want.From); err != nil {
		return nil, err
	}
	return n.readName(ctx, o)
}

// newFile returns the file of an order whose name is open.
func (n *Network) newFile(ctx context.Context, o *order, v *nameView, validFor time.Duration) (*approval.File, error) {
	if size := len(o.name.Text); size > approval.MaxNameBytes && !isNameless(&o.want) {
		return nil, fmt.Errorf("its name has %d bytes, and that of a file has at most %d", size, approval.MaxNameBytes)
	}
	agreement, err := approval.ReadAgreement(ctx, n.RetryingNode(), &o.want)
	if err != nil {
		return nil, err
	}

	// The fee cannot change once it is signed, so it covers the most approvals that the order can need.
	tx := new(o.want)
	tx.Fee = o.leastFee(v, tx.Weight(agreement.MostApprovals()))
	tx.ValidUntil = client.Until(v.account, validFor)
	if o.cancels {
		tx = settlement.WithoutPOS(tx, uint64(v.account.Balance), n.validator)
	}

	file, err := approval.New(n.genesis, tx)
	if err != nil {
		return nil, err
	}
	file.Name = o.name.Text
	if o.isDealOfRun() {
		file.Name = settlement.DealName(o.name.Text, 0)
	}
	if err := file.CheckField(); err != nil { // a name that is not UTF-8 cannot be written
		return nil, err
	}
	return file, nil
}
