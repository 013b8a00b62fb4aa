package server

import (
	"net/http"
	"strings"

	"github.com/posnet/posnet/internal/desk"
	"github.com/posnet/posnet/pkg/files/tokenfile"
)

// Tokens are those that a desk accepts. They are found by their digests, so the duration of a lookup shows nothing of
// them. The zero value accepts none.
type Tokens map[tokenfile.Digest]desk.Caller

// NewTokens accepts what a node accepts with the same list: each token, and the read-only one that is derived from it.
func NewTokens(list ...tokenfile.Token) Tokens {
	tokens := Tokens{}
	for _, token := range tokenfile.WithDerived(list) {
		digest := tokenfile.DigestOf(token.Secret)
		tokens[digest] = desk.Caller{ID: digest.String()[:16], Name: token.Name, ReadOnly: token.ReadOnly}
	}
	return tokens
}

// find returns the caller whose token a request has: as a bearer token, or as the password of Basic authentication.
func (t Tokens) find(r *http.Request) (desk.Caller, bool) {
	scheme, secret, _ := strings.Cut(r.Header.Get("Authorization"), " ")
	if !strings.EqualFold(scheme, "Bearer") {
		_, secret, _ = r.BasicAuth()
	}
	caller, found := t[tokenfile.DigestOf(strings.TrimSpace(secret))]
	return caller, found
}

func (t Tokens) has(secret string) bool {
	_, found := t[tokenfile.DigestOf(secret)]
	return found
}

// challenge asks for a token. Its answer is no page, because the styles need a token too.
func challenge(w http.ResponseWriter, r *http.Request) {
	w.Header().Add("WWW-Authenticate", `Basic realm="posnet desk: enter any user name, and a token as the password"`)
	w.Header().Add("WWW-Authenticate", "Bearer")
	w.Header().Set("Connection", "close") // a stranger keeps no idle connection

	message := "this desk needs a valid token: send it as Authorization: Bearer TOKEN"
	if wantsPage(r) {
		message = "This desk needs a token. Reload the page, and enter any user name and the token as the password."
	}
	writeError(w, r, refusal(http.StatusUnauthorized, CodeUnauthorized, message))
}
