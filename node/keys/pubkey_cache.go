package keys

import (
	"hash/maphash"
	"sync"
	"sync/atomic"

	"github.com/oasisprotocol/curve25519-voi/curve"
)

const (
	// maxPublicKeys is how many public keys are cached: in all about 29 MiB, allocated as needed.
	maxPublicKeys = 1 << 17
	// perChunk is how many are allocated at once: the number of bits in one word of publicKeyCache.used.
	perChunk = 64
)

// publicKeyCache caches the points of public keys: decoding one takes a square root, a quarter of the cost of a signature in a
// batch. All keys in it have passed [CheckPublicKey].
//
// When it is full, a new key replaces one that was not used since the hand of a clock passed it last
// (Corbató, "A Paging Experiment with the Multics System", 1968): unlike two generations of half the size, of which the
// older is dropped, it loses nothing as long as the keys in use are fewer than its room.
//
// It has one pointer for each chunk and none in a slot, so it costs the garbage collector nothing. The nil *publicKeyCache remembers
// nothing. It is safe for concurrent use.
type publicKeyCache struct {
	room int
	seed maphash.Seed // others choose the keys, but cannot make them collide

	mu     sync.RWMutex
	at     map[uint64]uint32 // the slot of a key, by its hash; two of one hash would cost a square root now and then
	chunks []*[perChunk]slot
	used   []uint64 // a bit for each slot: asked for since the hand passed; set by many readers at once
	n      int      // slots in use
	hand   int
}

type slot struct {
	key   [PublicSize]byte
	point curve.EdwardsPoint
}

func newPublicKeyCache(room int) *publicKeyCache {
	return &publicKeyCache{room: room, seed: maphash.MakeSeed(), at: map[uint64]uint32{}}
}

func (p *publicKeyCache) hash(pub *[PublicSize]byte) uint64 { return maphash.Bytes(p.seed, pub[:]) }

func (p *publicKeyCache) slot(i uint32) *slot { return &p.chunks[i/perChunk][i%perChunk] }

// get returns the slot of a key, or nil. The caller holds the lock, to read or to write.
func (p *publicKeyCache) get(pub *[PublicSize]byte) *slot {
	i, ok := p.at[p.hash(pub)]
	if !ok {
		return nil
	}
	s := p.slot(i)
	if s.key != *pub {
		return nil
	}
	word, bit := &p.used[i/perChunk], uint64(1)<<(i%perChunk)
	if atomic.LoadUint64(word)&bit == 0 {
		atomic.OrUint64(word, bit)
	}
	return s
}

// has reports whether a key is in the cache.
func (p *publicKeyCache) has(pub *[PublicSize]byte) bool {
	if p == nil {
		return false
	}
	p.mu.RLock()
	defer p.mu.RUnlock()
	return p.get(pub) != nil
}

// find fills in the points of those keys that are in the cache.
func (p *publicKeyCache) find(keys []keyTerm) {
	if p == nil {
		return
	}
	p.mu.RLock()
	defer p.mu.RUnlock()
	for i := range keys {
		k := &keys[i]
		if s := p.get(&k.pub); s != nil {
			k.point.Set(&s.point)
			k.known, k.valid = true, true
		}
	}
}

// learn adds those keys that are new and pass CheckPublicKey.
func (p *publicKeyCache) learn(keys []keyTerm) {
	if p == nil {
		return
	}
	fresh := false
	for i := range keys {
		k := &keys[i]
		k.learn = k.valid && !k.known && checkPoint((*curve.CompressedEdwardsY)(&k.pub), &k.point) == nil
		fresh = fresh || k.learn
	}
	if !fresh {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	for i := range keys {
		if k := &keys[i]; k.learn {
			p.put(&k.pub, &k.point)
		}
	}
}

// put adds a key that has passed CheckPublicKey. The caller holds the lock to write.
func (p *publicKeyCache) put(pub *[PublicSize]byte, point *curve.EdwardsPoint) {
	if p.get(pub) != nil { // another goroutine was faster
		return
	}
	i := p.free()
	s := p.slot(i)
	s.key = *pub
	s.point.Set(point)
	p.at[p.hash(pub)] = i
}

// free returns a slot for a new key.
func (p *publicKeyCache) free() uint32 {
	if p.n < p.room {
		if p.n%perChunk == 0 {
			p.chunks = append(p.chunks, new([perChunk]slot))
			p.used = append(p.used, 0)
		}
		p.n++
		return uint32(p.n - 1)
	}
	for {
		i := uint32(p.hand)
		p.hand = (p.hand + 1) % p.room
		word, bit := &p.used[i/perChunk], uint64(1)<<(i%perChunk)
		if *word&bit == 0 {
			delete(p.at, p.hash(&p.slot(i).key))
			return i
		}
		*word &^= bit
	}
}
