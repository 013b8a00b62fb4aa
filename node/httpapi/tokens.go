package httpapi

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"github.com/posnet/posnet/pkg/files/tokenfile"
)

// Tokens are the tokens that a server accepts, which may change while it runs. They come from two lists, each of which
// is replaced without an effect on the other. The zero value accepts none. It is safe for concurrent use.
type Tokens struct {
	mu      sync.RWMutex
	listed  []tokenfile.Client // of [Tokens.Set]
	clients []tokenfile.Client // of [Tokens.SetClients]
	// Tokens are found by their digests, so the duration of a lookup shows neither their length nor their first letters.
	grants map[tokenfile.Digest]grant
	// revoked are the tokens that were removed last, so that the log can name a client that still uses one.
	revoked []tokenfile.Client
}

// maxRevoked is how many removed tokens are remembered.
const maxRevoked = 256

// grant is what a token allows.
type grant struct {
	name     string
	readOnly bool

	valid  context.Context // ends when the token is removed
	revoke context.CancelFunc
}

// Set replaces the tokens of the token file. The streams and waiting reads of a removed token end.
func (t *Tokens) Set(list ...tokenfile.Token) {
	listed := make([]tokenfile.Client, len(list))
	for i, token := range list {
		listed[i] = tokenfile.Client{Digest: tokenfile.DigestOf(token.Secret), Name: token.Name, ReadOnly: token.ReadOnly}
	}

	t.mu.Lock()
	defer t.mu.Unlock()
	t.listed = listed
	t.updateGrants()
}

// SetClients is [Tokens.Set] for the tokens of which only the digests are known.
func (t *Tokens) SetClients(list ...tokenfile.Client) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.clients = list
	t.updateGrants()
}

// updateGrants applies both lists. A token with several entries is read-only if any of them says so.
func (t *Tokens) updateGrants() {
	grants := map[tokenfile.Digest]grant{}
	for _, entry := range slices.Concat(t.listed, t.clients) {
		g, repeated := grants[entry.Digest]
		if !repeated {
			g.valid, g.revoke = t.validity(entry.Digest)
		}
		g.name = cmp.Or(g.name, entry.Name)
		g.readOnly = g.readOnly || entry.ReadOnly
		grants[entry.Digest] = g
	}

	for digest, g := range t.grants {
		if _, stays := grants[digest]; !stays {
			g.revoke()
			t.revoked = append(t.revoked, tokenfile.Client{Digest: digest, Name: g.name})
		}
	}
	t.grants = grants
	t.revoked = t.revoked[max(0, len(t.revoked)-maxRevoked):]
}

// validity returns the context of a token that is accepted already, so that its streams continue, or else a new one.
func (t *Tokens) validity(digest tokenfile.Digest) (context.Context, context.CancelFunc) {
	if g, accepted := t.grants[digest]; accepted {
		return g.valid, g.revoke
	}
	return context.WithCancel(context.Background())
}

// Accepts reports whether a token is valid now.
func (t *Tokens) Accepts(token string) bool {
	_, found := t.find(token)
	return found
}

// find never finds the empty token of a request without one, although a list may have its digest.
func (t *Tokens) find(token string) (grant, bool) {
	if token == "" {
		return grant{}, false
	}
	digest := tokenfile.DigestOf(token)

	t.mu.RLock()
	defer t.mu.RUnlock()
	g, found := t.grants[digest]
	return g, found
}

// revokedName returns the name that a token had before it was removed.
func (t *Tokens) revokedName(token string) (name string, isRevoked bool) {
	digest := tokenfile.DigestOf(token)

	t.mu.RLock()
	defer t.mu.RUnlock()
	for _, client := range slices.Backward(t.revoked) {
		if client.Digest == digest {
			return client.Name, true
		}
	}
	return "", false
}

// Clients returns the set of the clients that are accepted now.
func (t *Tokens) Clients() map[tokenfile.Client]bool {
	t.mu.RLock()
	defer t.mu.RUnlock()
	accepted := make(map[tokenfile.Client]bool, len(t.grants))
	for digest, g := range t.grants {
		accepted[tokenfile.Client{Digest: digest, Name: g.name, ReadOnly: g.readOnly}] = true
	}
	return accepted
}
