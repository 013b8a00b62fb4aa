package client

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"unicode"

	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/connection"
)

// defaultToken is the token of the environment or of the connection directory. A client uses it until the program changes
// [Client.Token].
type defaultToken struct {
	*connection.Token
	initial string // the first value of Client.Token
}

func newDefaultToken(source *connection.Token) defaultToken {
	initial, _ := source.Current() // requests report the error
	return defaultToken{Token: source, initial: initial}
}

func (c *Client) usesDefaultToken() bool { return c.user == nil && c.Token == c.token.initial }

func (c *Client) tokenMayChange() bool { return c.usesDefaultToken() && c.token.MayChange() }

// CurrentToken returns the token for a request that the program makes itself. That is [Client.Token], unless the token
// comes from a file that has changed since.
func (c *Client) CurrentToken() string {
	token, _ := c.tokenToSend() // "" is none
	return token
}

// tokenToSend returns the token of the next request, or "" for none. It fails only if the token is not valid in a
// header. If the token's file cannot be read, the request is sent anyway, and explainToken reports the file if a node
// then asks for a token. The reasons are that some requests need no token, and that POSNET_API_TOKEN_FILE may have been
// set to configure a node rather than this client.
func (c *Client) tokenToSend() (string, error) {
	if c.user != nil {
		return "", nil
	}
	if !c.usesDefaultToken() {
		if strings.ContainsFunc(c.Token, isNotForHeader) {
			return "", fmt.Errorf("the client's Token: %w", connection.ErrInvalidToken)
		}
		return c.Token, nil
	}

	token, err := c.token.Current()
	if errors.Is(err, connection.ErrInvalidToken) {
		return "", err
	}
	return token, nil
}

func isNotForHeader(r rune) bool { return r < ' ' && r != '\t' || r == 0x7f }

func isNotASCII(r rune) bool { return r > unicode.MaxASCII }

// renewToken reads the token's file after a request with the token sent has failed with the status 401. It returns the
// token with which to repeat the request, or false.
func (c *Client) renewToken(method, sent string, failure error) (string, bool) {
	strange, _ := errors.AsType[*unexpectedResponse](failure)
	byProxy := strange != nil && strange.code == http.StatusUnauthorized
	byNode := Code(failure) == api.CodeUnauthorized
	if !byNode && !byProxy || !c.tokenMayChange() {
		return "", false
	}

	token, err := c.token.Reload()
	// A proxy may have forwarded a transaction before it answered 401. Do not retry then: a refusal of the second
	// request would hide from the caller that the first may have been accepted.
	mayBeSent := byProxy && method != http.MethodGet
	return token, err == nil && token != sent && !mayBeSent
}

// explainToken makes the refusal of a token name its file, or say why the client has none.
func (c *Client) explainToken(err error) error {
	refusal, ok := errors.AsType[*Error](err)
	if !ok || refusal.Code != api.CodeUnauthorized || !c.usesDefaultToken() {
		return err
	}

	switch token, reason := c.token.Current(); {
	case reason != nil:
		refusal.Message = "this node requires a token, but none could be read from " + reason.Error()
	case strings.ContainsFunc(token, isNotASCII):
		refusal.Message = "this node refuses the token, which has a character that is not ASCII, perhaps an invisible one"
	case c.token.File() != "":
		refusal.Message = "this node refuses the token of " + c.token.File() +
			", which may be rotated or revoked: ask its owner for a valid one"
	}
	return err
}
