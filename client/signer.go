package client

import (
	"context"
	"crypto"
	"crypto/ed25519"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/settlement"
)

// KeySigner is the signer of a key in this process, for the methods that take a [crypto.Signer].
func KeySigner(key keys.PrivateKey) crypto.Signer { return keySigner{key} }

type keySigner struct{ key keys.PrivateKey }

func (s keySigner) Public() crypto.PublicKey {
	public := s.key.Public()
	return ed25519.PublicKey(public[:])
}

func (s keySigner) Sign(_ io.Reader, message []byte, _ crypto.SignerOpts) ([]byte, error) {
	return settlement.KeySigner(s.key)(message)
}

// signingKey is a public key, and the way to get its signatures.
type signingKey struct {
	address chain.Address
	sign    settlement.Signer
	private keys.PrivateKey // zero unless it is in this process
}

func keyOf(signer crypto.Signer) (signingKey, error) {
	local, isLocal := signer.(keySigner)
	standard, isStandard := signer.(ed25519.PrivateKey)
	switch {
	case signer == nil:
		return signingKey{}, errors.New("the signer is nil")
	case isLocal && local.key.IsZero():
		return signingKey{}, errors.New("the key is empty: read one with keys.LoadPrivateFile")
	case isStandard && len(standard) != ed25519.PrivateKeySize:
		return signingKey{}, fmt.Errorf("the signer's key has %d bytes instead of %d", len(standard), ed25519.PrivateKeySize)
	}

	public, ok := signer.Public().(ed25519.PublicKey)
	if !ok || len(public) != ed25519.PublicKeySize {
		return signingKey{}, fmt.Errorf("the signer's key is a %T, not an Ed25519 key", signer.Public())
	}

	sign := func(message []byte) ([]byte, error) { return signer.Sign(rand.Reader, message, crypto.Hash(0)) }
	return signingKey{address: chain.Address(public), sign: sign, private: local.key}, nil
}

// timeToRead is the most that a call keeps back from its signer.
const timeToRead = 3 * time.Second

// signTx returns the encoding of tx with the key's signature or approval. It abandons a signer shortly before the deadline of
// ctx, so that the call can still read its name, and need not report an unknown outcome.
func (k *signingKey) signTx(ctx context.Context, genesis chain.Hash, tx *chain.Tx) ([]byte, error) {
	if !k.private.IsZero() {
		return settlement.SignWithKey(genesis, tx, k.private)
	}

	if deadline, ok := ctx.Deadline(); ok {
		var cancel context.CancelFunc
		ctx, cancel = context.WithDeadline(ctx, deadline.Add(-min(timeToRead, timeLeft(ctx)/3)))
		defer cancel()
	}
	return settlement.SignFor(ctx, genesis, tx, k.address, k.sign)
}
