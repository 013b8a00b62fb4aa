package keys

import (
	"slices"
	"testing"
)

func TestAMemoryOfSignaturesStaysWithinItsSize(t *testing.T) {
	t.Parallel()
	known, key := NewSignatureCache(8), FromSeed([32]byte{1})
	pub := key.Public()
	var signatures, proofs [][32]byte
	for i := range 3 * maxBetas {
		msg := []byte{byte(i)}
		sig, proof := key.Sign(msg), VRFProve(key, msg)
		known.Learn(pub, msg, sig)
		if _, err := known.VRFVerify(pub, msg, proof); err != nil {
			t.Fatal(err)
		}
		signatures, proofs = append(signatures, digest('s', pub[:], sig[:], msg)), append(proofs, digest('v', pub[:], proof[:], msg))
	}
	signatures = slices.DeleteFunc(signatures, func(d [32]byte) bool { return !known.has(d) })
	proofs = slices.DeleteFunc(proofs, func(d [32]byte) bool { return known.betas.Get(d) == nil })
	if len(signatures) != 8 || len(proofs) != maxBetas {
		t.Errorf("it holds %d signatures and %d outputs, want 8 and %d", len(signatures), len(proofs), maxBetas)
	}
}

func TestAKnownSignatureHoldsForItsKeyAndMessageOnly(t *testing.T) {
	t.Parallel()
	key, other := FromSeed([32]byte{1}), FromSeed([32]byte{2})
	msg := []byte("a vote for block A")
	sig := key.Sign(msg)
	wrong := sig
	wrong[3] ^= 1
	known := NewSignatureCache(100)
	for range 2 { // the second time it is known
		if !known.Verify(key.Public(), msg, sig) {
			t.Error("a good signature is refused")
		}
		if known.Verify(key.Public(), []byte("a vote for block B"), sig) {
			t.Error("a signature that is known holds for another message")
		}
		if known.Verify(other.Public(), msg, sig) {
			t.Error("a signature that is known holds for another key")
		}
		if known.Verify(key.Public(), msg, wrong) {
			t.Error("a wrong signature holds")
		}
		b := known.Batch(2)
		b.Add(key.Public(), []byte("another"), key.Sign([]byte("another")))
		b.Add(other.Public(), msg, wrong)
		if ok, each := b.Verify(); ok || !each[0] || each[1] {
			t.Errorf("a batch of a good and a wrong one: %v %v", ok, each)
		}
	}
}
