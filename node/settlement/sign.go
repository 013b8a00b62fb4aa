package settlement

import (
	"bytes"
	"context"
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

// Signer returns the Ed25519 signature of a message.
type Signer func(message []byte) ([]byte, error)

// KeySigner signs with a key of this process.
func KeySigner(key keys.PrivateKey) Signer {
	return func(message []byte) ([]byte, error) {
		signature := key.Sign(message)
		return signature[:], nil
	}
}

// Sign returns the encoding of tx with a verified signature. It abandons the signer when ctx ends.
func Sign(ctx context.Context, genesis chain.Hash, tx *chain.Tx, signer Signer) ([]byte, error) {
	if err := tx.Check(); err != nil {
		return nil, err
	}

	var err error
	raw := chain.SignTx(genesis, tx, func(message []byte) (signature [keys.SignatureSize]byte) {
		signature, err = requestSignature(ctx, signer, tx.From, message)
		return signature
	})
	if err != nil {
		return nil, err
	}
	return raw, nil
}

// SignFor is [Sign] by any key of the sender. The result has one approval in place of the signature if the key is not
// the sender's own, or the kind is of version 3: an approval's message is short enough for every key service.
func SignFor(ctx context.Context, genesis chain.Hash, tx *chain.Tx, key chain.Address, signer Signer) ([]byte, error) {
	if !needsApproval(tx, key) {
		return Sign(ctx, genesis, tx, signer)
	}

	approval, err := Approve(ctx, genesis, tx, tx.From, key, signer)
	if err != nil {
		return nil, err
	}
	return chain.Encode(&chain.SignedTx{Tx: *tx, Approvals: []chain.Approval{approval}}), nil
}

// SignWithKey is [SignFor] with a key of this process, which cannot hang and whose signature needs no verification.
func SignWithKey(genesis chain.Hash, tx *chain.Tx, key keys.PrivateKey) ([]byte, error) {
	if err := tx.Check(); err != nil {
		return nil, err
	}
	if !needsApproval(tx, key.Public()) {
		return chain.SignTx(genesis, tx, key.Sign), nil
	}

	signature := key.Sign(chain.ApprovalMessage(genesis, tx.From, tx.ID()))
	approval := chain.Approval{Account: tx.From, Key: key.Public(), Signature: signature}
	return chain.Encode(&chain.SignedTx{Tx: *tx, Approvals: []chain.Approval{approval}}), nil
}

// WeightFor is the weight of what [SignFor] makes of a transaction. Its least fee is minFee times that.
func WeightFor(tx *chain.Tx, key chain.Address) uint64 {
	if needsApproval(tx, key) {
		return tx.Weight(1)
	}
	return tx.Weight(0)
}

func needsApproval(tx *chain.Tx, key chain.Address) bool {
	return key != tx.From || tx.Kind.Version() >= chain.Version3
}

// Approve returns the verified approval of tx by a key for an account. It abandons the signer when ctx ends.
func Approve(
	ctx context.Context, genesis chain.Hash, tx *chain.Tx, account, key chain.Address, signer Signer,
) (chain.Approval, error) {
	if err := tx.Check(); err != nil {
		return chain.Approval{}, err
	}

	signature, err := requestSignature(ctx, signer, key, chain.ApprovalMessage(genesis, account, tx.ID()))
	if err != nil {
		return chain.Approval{}, err
	}
	return chain.Approval{Account: account, Key: key, Signature: signature}, nil
}

// requestSignature asks a signer for the signature of a key, and verifies its answer.
func requestSignature(ctx context.Context, signer Signer, from chain.Address, message []byte) (chain.Signature, error) {
	type result struct {
		signature []byte
		err       error
	}
	done := make(chan result, 1)
	go func() {
		signature, err := signer(bytes.Clone(message)) // the signer may change its copy
		done <- result{signature, err}
	}()

	var r result
	select {
	case r = <-done:
	case <-ctx.Done():
		r.err = context.Cause(ctx)
	}
	if r.err != nil {
		return chain.Signature{}, fmt.Errorf("the signer gave no signature: %w", r.err)
	}
	if len(r.signature) != keys.SignatureSize {
		return chain.Signature{}, fmt.Errorf("the signer returned %d bytes, and an Ed25519 signature has %d",
			len(r.signature), keys.SignatureSize)
	}

	signature := chain.Signature(r.signature)
	if !keys.Verify(from, message, signature) {
		return chain.Signature{}, fmt.Errorf("the signer's signature is not valid for %s: check which key it uses, "+
			"in which version, and that it signs the message's bytes", from)
	}
	return signature, nil
}

// Verify decodes a stored transaction, and checks that it was signed for this chain.
func Verify(genesis chain.Hash, raw []byte) (*chain.Tx, error) {
	signed, err := chain.DecodeTx(raw)
	if err != nil {
		return nil, err
	}
	if !verified(genesis, signed) {
		return nil, errors.New("its signature is not valid on this chain: it is damaged, or was signed for another chain; " +
			"after a network is reset, use a new outbox")
	}
	return &signed.Tx, nil
}

// verified reports whether a transaction has a signature or an approval, and all of them are valid.
func verified(genesis chain.Hash, signed *chain.SignedTx) bool {
	valid := len(signed.Signers()) > 0
	signed.EachSignature(genesis, signed.Tx.ID(), func(by chain.Signer, message []byte, signature chain.Signature) {
		valid = valid && keys.Verify(by.Key, message, signature)
	})
	return valid
}
