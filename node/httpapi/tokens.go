package httpapi

import (
	"context"
	"crypto/sha256"
	"sync"

	"github.com/posnet/posnet/node/tokenfile"
)

// Tokens are the tokens that a server accepts, which may change while it runs. The zero value accepts none. It is safe
// for concurrent use.
type Tokens struct {
	mu sync.RWMutex
	// Tokens are found by their digests, so the duration of a lookup shows neither their length nor their first letters.
	grants map[[sha256.Size]byte]grant
}

// grant is what a token allows.
type grant struct {
	name     string
	readOnly bool

	valid  context.Context // ends when the token is removed
	revoke context.CancelFunc
}

// Set replaces the tokens by a list without repetitions. The streams and waiting reads of a removed token end.
func (t *Tokens) Set(list ...tokenfile.Token) {
	t.mu.Lock()
	defer t.mu.Unlock()

	grants := make(map[[sha256.Size]byte]grant, len(list))
	for _, token := range list {
		digest := sha256.Sum256([]byte(token.Secret))
		g, stays := t.grants[digest]
		if !stays {
			g.valid, g.revoke = context.WithCancel(context.Background())
		}
		g.name = token.Name
		g.readOnly = token.ReadOnly
		grants[digest] = g
	}

	for digest, g := range t.grants {
		if _, stays := grants[digest]; !stays {
			g.revoke()
		}
	}
	t.grants = grants
}

// Accepts reports whether a token is valid now.
func (t *Tokens) Accepts(token string) bool {
	_, found := t.find(token)
	return found
}

func (t *Tokens) find(token string) (grant, bool) {
	digest := sha256.Sum256([]byte(token))

	t.mu.RLock()
	defer t.mu.RUnlock()
	g, found := t.grants[digest]
	return g, found
}
