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

// requestSignature asks a signer for the signature of an account, and verifies its answer.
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
			"and that it signs the message's bytes", from)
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

func verified(genesis chain.Hash, signed *chain.SignedTx) bool {
	return keys.Verify(signed.Tx.From, chain.TxMessage(genesis, &signed.Tx), signed.Signature)
}
