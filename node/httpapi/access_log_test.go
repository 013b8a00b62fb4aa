package httpapi_test

import (
	"bytes"
	"fmt"
	"log/slog"
	"net/http"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/pkg/files/tokenfile"
)

func TestARevokedClientIsNamedAndCannotFloodTheLog(t *testing.T) {
	t.Parallel()
	var log bytes.Buffer
	w, tokens := newPrivateWorld(t, httpapi.Options{Logger: slog.New(slog.NewTextHandler(&log, nil))})
	tokens.Set(auditorToken)

	for i := range 100 {
		w.plain(http.MethodGet, fmt.Sprint("/api/v1/blocks/", i),
			"Authorization", bearer(shopToken), "User-Agent", fmt.Sprint("till/", i))
	}
	if err := w.server.Shutdown(t.Context()); err != nil {
		t.Fatal(err)
	}

	for text, want := range map[string]int{
		`level=WARN msg="request refused"`: 5, "http.useragent=till/": 5, "suppressed=95": 1,
		"network.client.ip=192.0.2.1": 6, "error_code=unauthorized": 6, "token_name=shop": 6,
	} {
		if got := strings.Count(log.String(), text); got != want {
			t.Errorf("%s is logged %d times, want %d: %s", text, got, want, &log)
		}
	}
}

func TestAMisplacedTokenIsNotLogged(t *testing.T) {
	t.Parallel()
	var log bytes.Buffer
	logger := slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelDebug}))
	w, _ := newPrivateWorld(t, httpapi.Options{Logger: logger})

	const unknown = "secret-of-another-network"
	for _, url := range []string{
		"/api/v1/blocks?access_token=" + unknown,
		"/api/v1/blocks?" + unknown,
		"/api/v1/blocks/" + unknown,
		"/api/v1/blocks?cursor=" + unknown,
		"/api/v1/blocks?cursor=" + shopToken.Secret,
		"/api/v1/blocks/" + shopToken.Secret,
		"http://shop:" + unknown + "@example.com/api/v1/blocks",
	} {
		log.Reset()
		w.plain(http.MethodGet, url, "User-Agent", "till "+shopToken.Secret)
		if !strings.Contains(log.String(), "/api/v1/blocks") || strings.Contains(log.String(), "secret-") {
			t.Errorf("%s is logged as %s", url, &log)
		}
	}
}

func TestTheURLOfAnAcceptedClientIsLoggedWithoutOtherTokens(t *testing.T) {
	t.Parallel()
	var log bytes.Buffer
	w, tokens := newPrivateWorld(t, httpapi.Options{Logger: slog.New(slog.NewTextHandler(&log, nil))})
	padded := tokenfile.Token{Secret: "secret-with-padding=="}
	tokens.Set(auditorToken, padded)

	const id = "/a-long-word-that-is-no-token/"
	for _, secret := range []string{shopToken.Secret, padded.Secret} {
		w.plain(http.MethodGet, "/api/v1"+id+secret, "Authorization", bearer(auditorToken))
	}
	if strings.Count(log.String(), id) != 2 || strings.Contains(log.String(), "secret-") {
		t.Errorf("the log is %s", &log)
	}
}
