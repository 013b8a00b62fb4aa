package node

import (
	"crypto/sha256"
	"crypto/subtle"
	"sync/atomic"

	"github.com/posnet/posnet/node/tokenfile"
)

// apiTokens are the digests of the tokens that the API accepts: a line each of a file, so that one can be replaced without a restart.
type apiTokens struct {
	known atomic.Pointer[[][sha256.Size]byte]
}

// allows compares digests, so that its duration shows neither the length nor the first letters of a token.
func (t *apiTokens) allows(token string) bool {
	got, found := sha256.Sum256([]byte(token)), 0
	for _, want := range *t.known.Load() {
		found |= subtle.ConstantTimeCompare(got[:], want[:])
	}
	return found == 1
}

// set accepts the tokens in the text of the file and no others, also if it returns an error: a mistake in one line must
// not keep a revoked token valid.
func (t *apiTokens) set(text string) error {
	tokens, err := tokenfile.Parse([]byte(text))
	known := make([][sha256.Size]byte, len(tokens))
	for i, token := range tokens {
		known[i] = sha256.Sum256([]byte(token))
	}
	t.known.Store(&known)
	return err
}

// revokeAll leaves no token with which a client could use the API.
func (t *apiTokens) revokeAll() { t.known.Store(new([][sha256.Size]byte)) }
