package follower

import (
	"encoding/base64"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"
)

// secretOf returns a secret whose 32 bytes repeat a letter.
func secretOf(letter string) string {
	return secretPrefix + base64.StdEncoding.EncodeToString([]byte(strings.Repeat(letter, 32)))
}

func TestTheSecretIsReadAgainAndTheLastValidOneStays(t *testing.T) {
	t.Parallel()
	library, err := standardwebhooks.NewWebhook(secretOf("b"))
	must(t, err)
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if body, _ := io.ReadAll(r.Body); library.Verify(body, r.Header) != nil {
			w.WriteHeader(http.StatusUnauthorized)
		}
	}))
	t.Cleanup(web.Close)

	file := writeFile(t, secretOf("a"))
	write := func(text string) { must(t, os.WriteFile(file, []byte(text), 0o600)) }
	hook := newStepper(t, web.URL, file, testTimeout, func() { write(secretOf("b")) })
	must(t, hook.deliver(t.Context(), &anEntry))

	write("whsec_c2hvcnQ=")
	must(t, hook.deliver(t.Context(), &anEntry))
	must(t, hook.deliver(t.Context(), &anEntry))
	must(t, os.Remove(file))
	must(t, hook.deliver(t.Context(), &anEntry))

	if strings.Count(hook.warnings, "line 1: a secret is") != 1 || strings.Count(hook.warnings, "--secret-file: ") != 2 {
		t.Errorf("want one warning for each fault of the file, got:\n%s", hook.warnings)
	}
}
