package tokenfile

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
)

// Derived returns the read-only token that a token implies: the HMAC-SHA256 of "posnet read-only" under it, in
// hexadecimal. It lets the holder of a token delegate reading without a change of the list.
func Derived(secret string) string {
	mac := hmac.New(sha256.New, []byte(secret))
	mac.Write([]byte("posnet read-only"))
	return hex.EncodeToString(mac.Sum(nil))
}

// WithDerived returns what a node with a list accepts: its tokens, and the [Derived] one of each under the same name. A
// derived token that the list has too is returned once, and is read-only.
func WithDerived(tokens []Token) []Token {
	var accepted []Token
	isDerived := map[string]bool{}
	for _, t := range tokens {
		derived := Token{Secret: Derived(t.Secret), Name: t.Name, ReadOnly: true}
		isDerived[derived.Secret] = true
		accepted = append(accepted, derived)
	}
	for _, t := range tokens {
		if !isDerived[t.Secret] {
			accepted = append(accepted, t)
		}
	}
	return accepted
}
