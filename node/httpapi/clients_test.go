package httpapi_test

import (
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/pkg/files/tokenfile"
)

var tillToken = tokenfile.Token{Secret: "secret-of-the-till"}

func asClient(token tokenfile.Token, readOnly bool) tokenfile.Client {
	return tokenfile.Client{Digest: tokenfile.DigestOf(token.Secret), Name: "client", ReadOnly: readOnly}
}

func TestATokenIsReadOnlyIfEitherListSaysSo(t *testing.T) {
	t.Parallel()
	w, tokens := newPrivateWorld(t, httpapi.Options{})
	tokens.SetClients(asClient(tillToken, true), asClient(shopToken, true), asClient(auditorToken, false))
	for _, token := range []tokenfile.Token{tillToken, shopToken, auditorToken} {
		rec := w.plain(http.MethodPost, "/api/v1/transaction/create/", "Authorization", bearer(token))
		w.read(rec).fails(api.CodeReadOnly)
	}
}

func TestNeitherADigestNorTheEmptyTokenIsAccepted(t *testing.T) {
	t.Parallel()
	var tokens httpapi.Tokens
	till := asClient(tillToken, false)
	tokens.SetClients(till, asClient(tokenfile.Token{}, false))
	if !tokens.Accepts(tillToken.Secret) || tokens.Accepts(till.Digest.String()) || tokens.Accepts("") {
		t.Error("want only the token itself to be accepted")
	}
}

func TestTheStreamOfAClientEndsOnlyWithItsOwnEntry(t *testing.T) {
	t.Parallel()
	w, tokens := newPrivateWorld(t, httpapi.Options{})
	tokens.SetClients(asClient(tillToken, false))
	web := httptest.NewServer(w.server.Handler())
	t.Cleanup(web.Close)
	lines := w.stream(web.URL, "", map[string]string{"Authorization": bearer(tillToken)})
	next(t, lines, "id: ")

	tokens.Set()
	tokens.SetClients(asClient(tillToken, true))
	w.Forge()
	for line, open := "", true; line != "event: block"; line, open = <-lines {
		if !open {
			t.Fatal("the stream has ended with the token file")
		}
	}

	tokens.SetClients()
	patience := time.After(time.Minute)
	for flowing := true; flowing; {
		select {
		case _, flowing = <-lines:
		case <-patience:
			t.Fatal("the stream of the revoked token stays open")
		}
	}
}
