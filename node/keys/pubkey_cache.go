package keys

import (
	"sync"

	"github.com/oasisprotocol/curve25519-voi/curve"

	"github.com/posnet/posnet/pkg/cache"
)

// maxPublicKeys is how many public keys are cached: in all about 26 MiB, allocated as needed.
const maxPublicKeys = 1 << 17

// publicKeyCache caches the points of public keys: decoding one takes a square root, a quarter of the cost of a signature in a
// batch. All keys in it have passed [CheckPublicKey]. The nil *publicKeyCache remembers nothing. It is safe for concurrent use.
type publicKeyCache struct {
	mu     sync.Mutex
	points *cache.Cache[[PublicSize]byte, curve.EdwardsPoint]
}

func newPublicKeyCache(room int) *publicKeyCache {
	return &publicKeyCache{points: cache.New[[PublicSize]byte, curve.EdwardsPoint](room)}
}

// has reports whether a key is in the cache.
func (p *publicKeyCache) has(pub *[PublicSize]byte) bool {
	if p == nil {
		return false
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.points.Get(*pub) != nil
}

// find fills in the points of those keys that are in the cache.
func (p *publicKeyCache) find(keys []keyTerm) {
	if p == nil {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.points.GetAll(len(keys), func(i int) [PublicSize]byte { return keys[i].pub }, func(i int, point *curve.EdwardsPoint) {
		if point != nil {
			keys[i].point, keys[i].known, keys[i].valid = *point, true, true
		}
	})
}

// learn adds those keys that are new and pass CheckPublicKey.
func (p *publicKeyCache) learn(keys []keyTerm) {
	for i := range keys {
		if k := &keys[i]; p != nil && k.valid && !k.known && checkPoint((*curve.CompressedEdwardsY)(&k.pub), &k.point) == nil {
			p.put(&k.pub, &k.point)
		}
	}
}

// put adds a key that has passed CheckPublicKey.
func (p *publicKeyCache) put(pub *[PublicSize]byte, point *curve.EdwardsPoint) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.points.Put(*pub, *point)
}
