package chain

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
)

// MaxApprovals caps the approvals of a transaction.
const MaxApprovals = 16

// Approval is one key's signature for one account, over [ApprovalMessage].
type Approval struct {
	_         struct{}  `cbor:",toarray"`
	Account   Address   `json:"account"`
	Key       Address   `json:"key"`
	Signature Signature `json:"signature"`
}

// Signer is a key that signs for an account.
type Signer struct {
	Account Address `json:"account"`
	Key     Address `json:"key"`
}

// Signer is who gave the approval.
func (a *Approval) Signer() Signer { return Signer{Account: a.Account, Key: a.Key} }

// ApprovalMessage is what a key signs to approve the transaction with this id for an account.
func ApprovalMessage(genesis Hash, account Address, id Hash) []byte {
	return slices.Concat([]byte("posnet/approval/v1"), genesis[:], account[:], id[:])
}

// Approve makes an approval of the transaction with this id. sign is the Sign method of the private key of by.Key.
func Approve(genesis, id Hash, by Signer, sign func(message []byte) [64]byte) Approval {
	return Approval{Account: by.Account, Key: by.Key, Signature: sign(ApprovalMessage(genesis, by.Account, id))}
}

// Compare orders addresses by their bytes.
func (a Address) Compare(b Address) int { return bytes.Compare(a[:], b[:]) }

// IsZero reports whether the signature is absent.
func (s Signature) IsZero() bool { return s == Signature{} }

func compareApprovals(a, b Approval) int {
	return cmp.Or(a.Account.Compare(b.Account), a.Key.Compare(b.Key))
}

// SortApprovals puts approvals in the order that a transaction needs: by account, then key.
func SortApprovals(approvals []Approval) { slices.SortFunc(approvals, compareApprovals) }

// AddApproval inserts an approval at its place, or replaces the one of the same account and key. It drops one that Signature already
// stands for. It fails if the transaction has no room, and does not verify the signature.
func (t *SignedTx) AddApproval(a Approval) error {
	if t.repeatsSignature(&a) {
		return nil
	}

	at, found := slices.BinarySearchFunc(t.Approvals, a, compareApprovals)
	switch {
	case found:
		t.Approvals[at] = a
	case len(t.Approvals) >= MaxApprovals:
		return fmt.Errorf("the transaction has %d approvals, and no more are allowed", len(t.Approvals))
	default:
		t.Approvals = slices.Insert(t.Approvals, at, a)
	}
	return nil
}

// repeatsSignature reports whether an approval has the account and key that Signature counts for.
func (t *SignedTx) repeatsSignature(a *Approval) bool {
	return a.Account == t.Tx.From && a.Key == t.Tx.From && !t.Signature.IsZero()
}

// Signers lists who has signed, without verifying: From for itself unless Signature is zero, then the approvals.
func (t *SignedTx) Signers() []Signer {
	signers := make([]Signer, 0, 1+len(t.Approvals))
	if !t.Signature.IsZero() {
		signers = append(signers, Signer{Account: t.Tx.From, Key: t.Tx.From})
	}
	for i := range t.Approvals {
		signers = append(signers, t.Approvals[i].Signer())
	}
	return signers
}

// EachSignature calls visit with everything that must verify, in the order of [SignedTx.Signers]. id is that of t.Tx. visit may keep
// the message.
func (t *SignedTx) EachSignature(genesis, id Hash, visit func(by Signer, message []byte, signature Signature)) {
	if !t.Signature.IsZero() {
		visit(Signer{Account: t.Tx.From, Key: t.Tx.From}, TxMessage(genesis, &t.Tx), t.Signature)
	}
	for i := range t.Approvals {
		a := &t.Approvals[i]
		visit(a.Signer(), ApprovalMessage(genesis, a.Account, id), a.Signature)
	}
}

// checkApprovals refuses a list of approvals that is invalid in any state.
func (t *SignedTx) checkApprovals() error {
	if len(t.Approvals) > MaxApprovals {
		return fmt.Errorf("the transaction has %d approvals, at most %d are allowed", len(t.Approvals), MaxApprovals)
	}

	for i := range t.Approvals {
		a := &t.Approvals[i]
		if i > 0 && compareApprovals(t.Approvals[i-1], *a) >= 0 {
			return fmt.Errorf("approval %d is out of order or repeated: approvals ascend by account, then key", i+1)
		}
		if t.repeatsSignature(a) {
			return fmt.Errorf("approval %d repeats the signature of %s", i+1, a.Account)
		}
	}
	return nil
}
