package approval

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

// ErrNotAsked means that an approval would not count: the account does not list the key, or need not agree.
var ErrNotAsked = errors.New("the transaction does not ask for this approval")

// ReadAgreement asks a node who must agree to a transaction, and which keys speak for them now.
func ReadAgreement(ctx context.Context, node *client.Client, tx *chain.Tx) (chain.Agreement, error) {
	issuer := func(id chain.AssetID) (chain.Address, error) {
		asset, err := node.AssetByNumber(ctx, uint64(id), false)
		if err != nil {
			return chain.Address{}, fmt.Errorf("read the asset %s: %w", id, err)
		}
		return asset.Issuer, nil
	}
	keysOf := func(address chain.Address) (chain.Keys, error) {
		account, err := node.Account(ctx, address, false)
		if err != nil {
			return chain.Keys{}, fmt.Errorf("read the keys of %s: %w", address, err)
		}
		current := account.CurrentKeys()
		return chain.Keys{Pay: uint64(current.Pay), Admin: uint64(current.Admin), Keys: current.Keys}, nil
	}
	return tx.Agreement(chain.Directory{Issuer: issuer, Keys: keysOf})
}

// Missing lists who has yet to approve. It is empty if the file is complete.
func (f *File) Missing(agreement chain.Agreement) []chain.Missing {
	return agreement.Missing(f.signed().Signers())
}

// DropVoid removes and returns the approvals that do not count, as after a change of keys. Nodes refuse a transaction
// that has one.
func (f *File) DropVoid(agreement chain.Agreement) (void []chain.Approval) {
	var kept []chain.Approval
	for _, a := range f.Approvals {
		if agreement.Counts(a.Signer()) {
			kept = append(kept, a)
		} else {
			void = append(void, a)
		}
	}
	f.Approvals = kept
	return void
}

// Approve drops the void approvals, and adds that of a key for an account if it is still missing. A spare approval would
// raise the transaction's weight above its fee. If the key does not count, the error is [ErrNotAsked] and nothing changes.
func (f *File) Approve(
	ctx context.Context, agreement chain.Agreement, account, key chain.Address, signer settlement.Signer,
) (added bool, err error) {
	if !agreement.Counts(chain.Signer{Account: account, Key: key}) {
		return false, notAsked(agreement, account, key)
	}
	f.DropVoid(agreement)

	if !f.Needs(agreement, chain.Signer{Account: account, Key: key}) {
		return false, nil
	}
	if err := f.Sign(ctx, account, key, signer); err != nil {
		return false, err
	}
	return true, nil
}

func notAsked(agreement chain.Agreement, account, key chain.Address) error {
	mustAgree := slices.ContainsFunc(agreement, func(q chain.Quorum) bool { return q.Account == account })
	if mustAgree {
		return fmt.Errorf("%w: %s is not one of the keys of %s", ErrNotAsked, key, account)
	}
	return fmt.Errorf("%w: the account %s need not agree", ErrNotAsked, account)
}

// Sign adds the approval of a key for an account, whether or not it counts. See [File.Approve].
func (f *File) Sign(ctx context.Context, account, key chain.Address, signer settlement.Signer) error {
	approval, err := settlement.Approve(ctx, f.Genesis, &f.Tx, account, key, signer)
	if err != nil {
		return err
	}

	signed := chain.SignedTx{Tx: f.Tx, Approvals: slices.Clone(f.Approvals)}
	if err := signed.AddApproval(approval); err != nil {
		return err
	}
	f.Approvals = signed.Approvals
	return nil
}

// ErrOtherTransaction means that two files are not copies of one.
var ErrOtherTransaction = errors.New("it holds another transaction")

// Merge adds the approvals of a copy that are still missing, and its name. It skips the others: a spare approval would
// raise the transaction's weight above its fee. The copy must come from [Parse], which verifies its signatures.
func (f *File) Merge(agreement chain.Agreement, other *File) error {
	if other.Genesis != f.Genesis || other.Tx.ID() != f.Tx.ID() {
		return ErrOtherTransaction
	}
	if f.Name == "" {
		f.Name = other.Name
	}

	for _, a := range other.Approvals {
		if f.Needs(agreement, a.Signer()) {
			f.Approvals = append(slices.Clip(f.Approvals), a)
		}
	}
	chain.SortApprovals(f.Approvals)
	return nil
}

// Needs reports whether a signer's approval would bring the file closer to being complete.
func (f *File) Needs(agreement chain.Agreement, by chain.Signer) bool {
	waitsForKey := func(m chain.Missing) bool { return m.Account == by.Account && slices.Contains(m.Keys, by.Key) }
	return slices.ContainsFunc(f.Missing(agreement), waitsForKey)
}
