package tokenfile

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
)

// Reader returns the read-only token that a token implies: the HMAC-SHA256 of "posnet read-only" under it, in
// hexadecimal. It lets the holder of a token delegate reading without a change of the list.
func Reader(secret string) string {
	mac := hmac.New(sha256.New, []byte(secret))
	mac.Write([]byte("posnet read-only"))
	return hex.EncodeToString(mac.Sum(nil))
}

// WithReaders returns what a node with a list accepts: its tokens, and the [Reader] of each under the same name. A
// reader that the list has too is returned once, and is read-only.
func WithReaders(tokens []Token) []Token {
	var accepted []Token
	isReader := map[string]bool{}
	for _, t := range tokens {
		reader := Token{Secret: Reader(t.Secret), Name: t.Name, ReadOnly: true}
		isReader[reader.Secret] = true
		accepted = append(accepted, reader)
	}
	for _, t := range tokens {
		if !isReader[t.Secret] {
			accepted = append(accepted, t)
		}
	}
	return accepted
}
