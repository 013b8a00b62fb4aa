package keys

import (
	"encoding/binary"
	"slices"
	"sync"
	"testing"

	"github.com/oasisprotocol/curve25519-voi/curve"
	"pgregory.net/rapid"
)

// goodKey is a public key, the same for the same n.
func goodKey(n uint64) [PublicSize]byte {
	var seed [SeedSize]byte
	binary.BigEndian.PutUint64(seed[:], n)
	return FromSeed(seed).Public()
}

// sound fails if the cache has more of some keys than its room, one that is not usable, or a wrong point.
func sound(t interface {
	Helper()
	Fatalf(string, ...any)
}, p *publicKeyCache, room int, keys ...[PublicSize]byte,
) {
	t.Helper()
	held := map[[PublicSize]byte]bool{}
	for _, pub := range keys {
		var want curve.EdwardsPoint
		if got := p.points.Get(pub); got != nil {
			if held[pub] = true; checkKey(&pub, &want) != nil || got.Equal(&want) != 1 {
				t.Fatalf("key %x is not usable, or has the point of another", pub)
			}
		}
	}
	if len(held) > room {
		t.Fatalf("%d keys are cached, want at most %d", len(held), room)
	}
}

func TestAMemoryOfKeysHoldsGoodOnesAndIsBounded(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		room := rapid.IntRange(1, 70).Draw(t, "room")
		known := NewSignatureCache(8)
		known.points = newPublicKeyCache(room)
		bad := [][PublicSize]byte{{1}, {2}, {0: 0xf0, 31: 0x7f}} // of small order, no point, y = p + 3 with a wrong end
		for i := range 3 {
			bad[2][i+1] = 0xff
		}
		var asked [][PublicSize]byte
		for range rapid.IntRange(1, 150).Draw(t, "turns") {
			pub := goodKey(rapid.Uint64Range(0, 99).Draw(t, "key"))
			if rapid.IntRange(0, 9).Draw(t, "bad") == 0 {
				pub = bad[rapid.IntRange(0, 2).Draw(t, "which")]
			}
			asked = append(asked, pub)
			if got, want := known.CheckPublicKey(pub), CheckPublicKey(pub); got != want {
				t.Fatalf("key %x: %v, want %v", pub, got, want)
			}
			if good := CheckPublicKey(pub) == nil; known.points.has(&pub) != good {
				t.Fatalf("key %x, good: %v, just asked for: remembered: %v", pub, good, !good)
			}
		}
		sound(t, known.points, room, asked...)
	})
}

// Only points of good keys are remembered from a batch; small-order keys verify in it, and are still no good.
func TestABatchRemembersTheKeysThatMayBeUsed(t *testing.T) {
	t.Parallel()
	known := NewSignatureCache(1)
	var whatever Signature // s = 0, R and key the identity
	whatever.Value[0], whatever.Key = 1, [PublicSize]byte{1}
	noPoint := Signature{Key: [PublicSize]byte{2}}
	good, wrong := question(1, true), question(35, false) // a bit of s
	v := NewVerifier(known)
	for _, c := range []struct {
		what     string
		sigs     []Signature
		remember []bool
	}{
		{"a wrong signature among them", []Signature{good, wrong}, []bool{false, false}},
		{"a key of small order", []Signature{good, whatever}, []bool{true, false}},
		{"a key that is no point", []Signature{question(3, true), noPoint}, []bool{true, false}},
	} {
		for i, ok := range v.Verify(c.sigs) {
			s := &c.sigs[i]
			if ok != Verify(s.Key, s.Message, s.Value) {
				t.Errorf("%s: signature %d: %v", c.what, i, ok)
			}
			if known.points.has(&s.Key) != c.remember[i] {
				t.Errorf("%s: key %d: remembered: %v", c.what, i, !c.remember[i])
			}
		}
	}
	if err := known.CheckPublicKey(whatever.Key); err != ErrSmallOrder {
		t.Errorf("the identity as key: %v, want ErrSmallOrder", err)
	}
	sound(t, known.points, maxPublicKeys, good.Key, wrong.Key, whatever.Key, noPoint.Key)
}

// Signatures that are valid only because of the cofactor are valid in the sum itself: if only single checks accepted them, they would
// make the batches of others slow.
func TestTheSumOfABatchHasTheCofactor(t *testing.T) {
	t.Parallel()
	var sigs []Signature
	for _, a := range curve.EIGHT_TORSION {
		for _, r := range curve.EIGHT_TORSION {
			var s Signature // s = 0
			var encodedA, encodedR curve.CompressedEdwardsY
			s.Key = *encodedA.SetEdwardsPoint(a)
			encodedR.SetEdwardsPoint(r)
			copy(s.Value[:], encodedR[:])
			sigs = append(sigs, s)
		}
	}
	s := equations.Get().(*batchEquation)
	defer equations.Put(s)
	if each := make([]bool, len(sigs)); !s.verify(nil, sigs, each) || slices.Contains(each, false) {
		t.Errorf("the sum of signatures by points of small order does not hold: %v", each)
	}
	sigs[5].Value[32] = 1
	if s.verify(nil, sigs, make([]bool, len(sigs))) {
		t.Error("the sum holds with a wrong signature")
	}
}

func TestManyUseOneMemory(t *testing.T) {
	t.Parallel()
	known := NewSignatureCache(1)
	known.points = newPublicKeyCache(20) // too small for the keys
	v := NewVerifier(known)
	v.most = 4
	var wg sync.WaitGroup
	for worker := range uint64(4) {
		wg.Go(func() {
			for turn := range uint64(6) {
				sigs := make([]Signature, 12)
				for i := range sigs {
					n := 100*worker + 7*turn + uint64(i)
					seed := [SeedSize]byte{1, byte(n % 40)}
					k, msg := FromSeed(seed), []byte{byte(n)}
					sigs[i] = Signature{Key: k.Public(), Message: msg, Value: k.Sign(msg)}
					if err := known.CheckPublicKey(sigs[i].Key); err != nil {
						t.Error(err)
					}
				}
				sigs[turn].Value[40] ^= 1
				for i, ok := range v.Verify(sigs) {
					if ok != (uint64(i) != turn) {
						t.Errorf("worker %d, turn %d, signature %d: %v", worker, turn, i, ok)
					}
				}
			}
		})
	}
	wg.Wait()
	var all [][PublicSize]byte
	for n := range byte(40) {
		all = append(all, FromSeed([SeedSize]byte{1, n}).Public())
	}
	sound(t, known.points, 20, all...)
}
