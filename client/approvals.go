package client

import (
	"cmp"
	"context"
	"crypto"
	"errors"
	"fmt"
	"time"

	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

// ErrExpired means that an approval file can no longer become final. Propose it again under the same name.
var ErrExpired = errors.New("it has expired")

// FilePayment is a payment of an approval file.
type FilePayment struct {
	chain.Part
	// Again means that it is made even if its invoice is already paid. Show that to whoever approves it.
	Again bool
}

// PaymentsOf lists the payments of a file. It is empty for other kinds of transactions, such as a change of keys.
func PaymentsOf(file *approval.File) []FilePayment {
	field := settlement.FieldOf(&file.Tx)
	var payments []FilePayment
	for i, part := range file.Tx.Payments() {
		payments = append(payments, FilePayment{Part: part, Again: field.PaysAgain(i)})
	}
	return payments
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
// the key is not one of those that can approve the transaction. If the file's name or an invoice is paid, it is refused
// with the same errors as in [Network.Propose]. If the file has lost its name, set file.Name.
//
// It signs whatever the file says, so check file.Tx and [PaymentsOf] first.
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

// checkApproval returns an error if a file must not be approved for an account.
func (n *Network) checkApproval(ctx context.Context, file *approval.File, account chain.Address) error {
	if err := checkField(file); err != nil {
		return err
	}

	o := n.orderOf(&file.Tx, file.VerifiedName(), originFile)
	v, err := n.readName(ctx, o)
	if err != nil {
		return err
	}
	if err := n.checkOpen(ctx, o, v); err != nil {
		return err
	}

	if account == file.Tx.From && file.LacksName() {
		return errNameless
	}
	return n.checkInvoices(ctx, &file.Tx)
}

// checkField refuses a file whose field does not follow from what an approver sees. The caller may have changed the file.
func checkField(file *approval.File) error {
	if !isNameless(&file.Tx) && file.VerifiedName() == "" {
		return errNameless
	}
	return file.CheckField()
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
// [ErrExpired]. If the file has lost its name, set file.Name.
//
// Anyone who holds a refused file can still make it final until it expires. Only [Network.Cancel] prevents that.
func (n *Network) Send(ctx context.Context, file *approval.File) (*Receipt, error) {
	if err := n.checkChain(file); err != nil {
		return nil, err
	}
	if err := checkField(file); err != nil {
		return nil, err
	}
	if _, err := approval.Parse(file.Marshal()); err != nil { // the caller may have changed its fields
		return nil, err
	}

	n.findStaleNodes(ctx)
	call := &ticketCall{order: n.orderOf(&file.Tx, file.VerifiedName(), originFile), net: n, state: txReady}
	call.held = &stored{raw: file.Signed(), tx: new(file.Tx)}
	receipt, err := call.run(ctx, call.read)
	if err != nil {
		return nil, fmt.Errorf("transaction %s: %w", file.Tx.ID(), err)
	}
	return receipt, nil
}
