package httpapi

import (
	"context"
	"net/http"
	"strings"

	"github.com/labstack/echo/v4"

	"github.com/posnet/posnet/node/httpapi/api"
)

// publicRoutes need no token on any chain: those of probes, seeds and the genesis ceremony, and the documentation.
var publicRoutes = map[string]bool{
	"/ping": true, BasePath + "/ping": true, BasePath + "/node": true, BasePath + "/node/attest": true,
	BasePath + "/openapi.json": true, BasePath + "/docs": true, BasePath + "/docs/*": true,
}

// openChainRoutes need a token only on a private chain. They show the state of the chain, but no accounts and transactions.
var openChainRoutes = map[string]bool{
	BasePath + "/status": true, BasePath + "/validators": true, BasePath + "/genesis": true, BasePath + "/params": true,
	BasePath + "/blockchain": true,
}

// tokenName is the key in [echo.Context] of the name of the request's token, and its attribute in the access log.
const tokenName = "token_name"

// The challenges of WWW-Authenticate.
const (
	bearerChallenge = "Bearer"
	basicChallenge  = `Basic realm="posnet: enter any user name, and an API token as the password"`
)

// authorize refuses the requests that [Options.Tokens] do not allow.
func (s *Server) authorize(next echo.HandlerFunc) echo.HandlerFunc {
	return func(c echo.Context) error {
		if !s.needsToken(c.Path()) {
			return next(c)
		}

		r := c.Request()
		token, basic := tokenOf(r)
		granted, found := s.opts.Tokens.find(token)
		if !found {
			name, _ := s.opts.Tokens.revokedName(token)
			c.Set(tokenName, name)
			return challenge(c.Response().Header(), r)
		}
		if granted.name != "" {
			c.Set(tokenName, granted.name)
		}

		switch submits := s.submitting[route{r.Method, c.Path()}]; {
		case submits && granted.readOnly:
			return fail(api.CodeReadOnly, "this token is read-only: ask the node's owner for one that may submit transactions")
		case submits && basic: // a browser also sends its password with the requests that other sites make
			return fail(api.CodeReadOnly, "HTTP Basic authentication only reads: send the token as Authorization: Bearer TOKEN")
		case submits: // it is not interrupted, because its client must learn whether the node took the transaction
			return next(c)
		}

		if wantsStream(r) || c.QueryParam("wait") != "" {
			ctx, cancel := context.WithCancel(r.Context())
			defer cancel()
			defer context.AfterFunc(granted.valid, cancel)()
			c.SetRequest(r.WithContext(ctx))
		}
		return next(c)
	}
}

func (s *Server) needsToken(pattern string) bool {
	if s.opts.Tokens == nil || publicRoutes[pattern] {
		return false
	}
	return s.opts.PrivateChain || !openChainRoutes[pattern]
}

// tokenOf returns the token of a request, or "", and whether it is the password of HTTP Basic authentication.
func tokenOf(r *http.Request) (token string, basic bool) {
	if _, password, ok := r.BasicAuth(); ok {
		return strings.TrimSpace(password), true
	}

	scheme, token, _ := strings.Cut(r.Header.Get(echo.HeaderAuthorization), " ")
	if !strings.EqualFold(scheme, "Bearer") {
		return "", false
	}
	return strings.TrimSpace(token), false
}

// ownToken says where a node's token is by default.
const ownToken = "the Secret NETWORK-api-token, or without Kubernetes in the file api-tokens of its data directory"

// challenge adds the headers that ask for a token, and returns the error of a request without a valid one.
func challenge(header http.Header, r *http.Request) *apiError {
	header.Set(echo.HeaderWWWAuthenticate, bearerChallenge)
	if mayAskForPassword(r) {
		header.Add(echo.HeaderWWWAuthenticate, basicChallenge)
	}

	if wantsPage(r) {
		return fail(api.CodeUnauthorized, "This node requires a token. Reload the page, "+
			"and enter any user name and the token as the password. The node's owner has one in "+ownToken+".")
	}
	return fail(api.CodeUnauthorized, "this node requires a valid token: send it as Authorization: Bearer TOKEN; "+
		"posnet commands take it from POSNET_API_TOKEN, or from the file that POSNET_API_TOKEN_FILE names; "+
		"the node's owner has one in "+ownToken)
}

// mayAskForPassword reports whether a browser makes such a request for a person: for a page, its assets and its events,
// or for a link into the API. The API calls of a web application must not open the browser's dialog.
func mayAskForPassword(r *http.Request) bool {
	if token, basic := tokenOf(r); token != "" && !basic {
		return false
	}
	outsideAPI := !strings.HasPrefix(r.URL.Path, BasePath+"/")
	return outsideAPI || wantsStream(r) || strings.Contains(r.Header.Get(echo.HeaderAccept), echo.MIMETextHTML)
}

// RequireToken returns a handler that passes on only requests with a valid token, which may be read-only. It is for
// servers other than the API, and needs [Options.Tokens].
func (s *Server) RequireToken(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		token, _ := tokenOf(r)
		if s.opts.Tokens.Accepts(token) {
			next.ServeHTTP(w, r)
			return
		}

		refusal := challenge(w.Header(), r)
		c := s.echo.NewContext(r, w)
		c.Set(errorCode, refusal.body.Code)
		name, _ := s.opts.Tokens.revokedName(token)
		c.Set(tokenName, name)
		_ = c.JSON(http.StatusUnauthorized, api.Error{Error: refusal.body}) // it fails only if the client has disconnected
		s.logRequest(c, 0)
	})
}
