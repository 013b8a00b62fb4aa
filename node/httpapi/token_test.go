package httpapi_test

import (
	"net/http"
	"regexp"
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
)

func TestAccountsAndTransactionsNeedAToken(t *testing.T) {
	t.Parallel()
	w := newWorld(t, httpapi.Options{CORSOrigins: []string{"https://shop.example"}, Tokens: httpapitest.Tokens("right")})
	account := "/api/v1/accounts/" + chain.Address(w.Validator.Public()).String()
	for _, header := range []string{"", "right", "Basic right", "Bearer", "Bearer wrong", "Bearer right right"} {
		rec := w.plain(http.MethodGet, account, "Authorization", header, "Origin", "https://shop.example")
		w.read(rec).fails(api.CodeUnauthorized)
		if rec.Header().Get("WWW-Authenticate") != "Bearer" || rec.Header().Get("Access-Control-Allow-Origin") == "" {
			t.Errorf("%q: pages cannot read what is missing: %v", header, rec.Header())
		}
	}
	for _, header := range []string{"Bearer right", "bearer  right"} {
		if rec := w.plain(http.MethodGet, account, "Authorization", header); rec.Code != http.StatusOK {
			t.Errorf("%q: %d %s", header, rec.Code, rec.Body)
		}
	}
	for _, path := range []string{
		"/", "/api/v1/blocks/latest", "/api/v1/events", "/api/v1/stake", "/api/v1/peers", "/api/v1/transaction/transaction_pool/",
		"/api/v1/entries", "/api/v1/balances",
	} {
		w.read(w.plain(http.MethodGet, path)).fails(api.CodeUnauthorized)
	}
	w.read(w.plain(http.MethodPost, "/api/v1/transaction/create/")).fails(api.CodeUnauthorized)
	if rec := w.plain(http.MethodOptions, account, "Origin", "https://shop.example", "Access-Control-Request-Method", "GET", "Access-Control-Request-Headers", "authorization"); rec.Code != http.StatusNoContent || rec.Header().Get("Access-Control-Allow-Headers") != "authorization" {
		t.Errorf("a page may not send a token: %d %v", rec.Code, rec.Header())
	}
}

func TestSeedsProbesAndTheOperatorNeedNoToken(t *testing.T) {
	t.Parallel()
	w := newWorld(t, httpapi.Options{Tokens: httpapitest.Tokens()})
	for _, path := range []string{
		"/ping", "/api/v1/ping/", "/api/v1/node", "/api/v1/status", "/api/v1/validators", "/api/v1/genesis", "/api/v1/blockchain/?cursor=1&limit=1", "/api/v1/docs/",
	} {
		if rec := w.plain(http.MethodGet, path); rec.Code != http.StatusOK {
			t.Errorf("%s: %d %s", path, rec.Code, rec.Body)
		}
	}
	w.read(w.plain(http.MethodPost, "/api/v1/node/attest")).fails(api.CodeBadRequest)
}

func TestTheSpecificationSaysWhichOperationsNeedAToken(t *testing.T) {
	t.Parallel()
	w := newWorld(t, httpapi.Options{Tokens: httpapitest.Tokens(), PrivateChain: true})
	doc, _ := spec() // newWorld has checked it
	if len(doc.Security) != 2 || len(doc.Security[0]) != 0 {
		t.Errorf("by default the token must be optional, got %v", doc.Security)
	}

	parameter := regexp.MustCompile(`\{\w+\}`)
	for path, item := range doc.Paths.Map() {
		for method, operation := range item.Operations() {
			refused := w.plain(method, httpapi.BasePath+parameter.ReplaceAllString(path, "1")).Code == http.StatusUnauthorized
			takesToken := operation.Security == nil // it inherits the default
			lists401 := operation.Responses.Status(http.StatusUnauthorized) != nil
			if takesToken != refused || lists401 != refused {
				t.Errorf("%s %s: in openapi.yaml, an operation that needs a token must have the default security and a 401 response, "+
					"and any other neither. It needs a token: %t, has the default security: %t, has a 401 response: %t",
					method, path, refused, takesToken, lists401)
			}
		}
	}
}
