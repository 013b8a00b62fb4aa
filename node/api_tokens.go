package node

import (
	"crypto/sha256"
	"crypto/subtle"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
)

// minTokenChars is the least length of a token.
const minTokenChars = 16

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

// set takes the text of the file. Errors never contain a token, since they are logged.
func (t *apiTokens) set(text string) error {
	var known [][sha256.Size]byte
	for i, token := range strings.Split(text, "\n") {
		token = strings.TrimSpace(token)
		switch {
		case token == "":
			continue
		case len(token) < minTokenChars || strings.ContainsFunc(token, func(r rune) bool { return r <= ' ' || r > '~' }):
			return fmt.Errorf("line %d is not a token: write one a line, at least %d characters without spaces, such as openssl rand -hex 32 makes", i+1, minTokenChars)
		}
		known = append(known, sha256.Sum256([]byte(token)))
	}
	if len(known) == 0 {
		return errors.New("the file has no token: write one a line, such as openssl rand -hex 32 makes")
	}
	t.known.Store(&known)
	return nil
}
