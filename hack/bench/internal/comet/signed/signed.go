// Package signed makes and verifies the values of CometBFT's load. A value is an Ed25519 public key and a signature in
// unpadded URL-safe base64, followed by the text that is signed. So it holds neither "=" nor ":", as the kvstore demands.
package signed

import (
	"encoding/base64"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/oasisprotocol/curve25519-voi/primitives/ed25519"
	"github.com/oasisprotocol/curve25519-voi/primitives/ed25519/extra/cache"
)

const (
	proofSize = ed25519.PublicKeySize + ed25519.SignatureSize
	// Overhead is how much longer a value is than its text.
	Overhead = proofSize / 3 * 4

	// maxBatch and maxKeys are those of posnet's node/keys.
	maxBatch = 2048
	maxKeys  = 1 << 17
)

// zip215 is posnet's rule for signatures.
var zip215 = &ed25519.Options{Verify: ed25519.VerifyOptionsZIP_215}

// Value signs a text with the key of a seed.
func Value(seed [ed25519.SeedSize]byte, text []byte) []byte {
	key := ed25519.NewKeyFromSeed(seed[:])
	proof := slices.Concat([]byte(key[ed25519.SeedSize:]), ed25519.Sign(key, text))
	return append(base64.RawURLEncoding.AppendEncode(nil, proof), text...)
}

// Verifier remembers decoded public keys, and no signatures.
type Verifier struct{ keys *cache.Verifier }

// NewVerifier returns a verifier that knows no key yet.
func NewVerifier() *Verifier { return &Verifier{keys: cache.NewVerifier(cache.NewLRUCache(maxKeys))} }

// All reports whether each value has a valid signature. It verifies them in concurrent batches.
func (v *Verifier) All(values [][]byte) bool {
	if len(values) == 0 {
		return true
	}

	// The batches are equal, because a small one costs more for each signature.
	batches := (len(values) + maxBatch - 1) / maxBatch
	var wrong atomic.Bool
	var running sync.WaitGroup
	for some := range slices.Chunk(values, (len(values)+batches-1)/batches) {
		running.Go(func() {
			if !v.batch(some) {
				wrong.Store(true)
			}
		})
	}
	running.Wait()
	return !wrong.Load()
}

func (v *Verifier) batch(values [][]byte) bool {
	batch := ed25519.NewBatchVerifierWithCapacity(len(values))
	for _, value := range values {
		if len(value) < Overhead {
			return false
		}
		proof, err := base64.RawURLEncoding.AppendDecode(nil, value[:Overhead])
		if err != nil || len(proof) != proofSize {
			return false
		}
		v.keys.AddWithOptions(batch, proof[:ed25519.PublicKeySize], value[Overhead:], proof[ed25519.PublicKeySize:], zip215)
	}
	return batch.VerifyBatchOnly(nil)
}
