package server_test

import (
	"log/slog"
	"net/http"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/internal/desk"
	"github.com/posnet/posnet/internal/desk/server"
	"github.com/posnet/posnet/internal/desk/web"
	"github.com/posnet/posnet/pkg/files/tokenfile"
	"github.com/posnet/posnet/pkg/server/accesslog"
)

// loggingServer refuses every page.
func loggingServer() (http.Handler, *strings.Builder) {
	log := new(strings.Builder)
	logger := slog.New(slog.NewTextHandler(log, nil))
	tokens := server.NewTokens(tokenfile.Token{Secret: token, Name: "clerk", ReadOnly: true})
	return server.New(server.Config{
		Desk: new(desk.Desk), Tokens: func() server.Tokens { return tokens }, Refuse: web.Refuse,
		Pages: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { web.Refuse(w, r, 404, "no page") }),
		Log:   logger, AccessLog: accesslog.New(logger),
	}), log
}

func TestARefusalIsLoggedOnceWithItsClientAndCodeButNoToken(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		method, secret string
		status         int
		want           string
	}{
		{"GET", "token-of-the-past", 401, "level=WARN error_code=unauthorized"},
		{"POST", token, 403, "level=WARN error_code=read_only token_name=clerk"},
		{"GET", token, 404, "level=INFO error_code=not_found token_name=clerk"},
	} {
		h, log := loggingServer()
		r := newRequest(c.method, "/"+c.secret+"?t="+c.secret, c.secret, "Accept", "text/html", "User-Agent", "erp/1")
		expect(t, h, r, c.status, "")

		for want := range strings.FieldsSeq(c.want + " network.client.ip=192.0.2.1 http.useragent=erp/1") {
			if strings.Count(log.String(), want) != 1 || strings.Contains(log.String(), "token-of") {
				t.Errorf("want %s once, and no token: %s", want, log)
			}
		}
	}
}

func TestAFloodOfRefusalsIsCountedAndHidesNoOtherKind(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		h, log := loggingServer()
		for i := range 100 {
			expect(t, h, newRequest("GET", "/"+strconv.Itoa(i), "wrong"), 401, "")
		}
		expect(t, h, newRequest("POST", "/", token), 403, "")
		time.Sleep(time.Minute)
		synctest.Wait()
		expect(t, h, newRequest("GET", "/", "wrong"), 401, "")

		for text, want := range map[string]int{"unauthorized": 7, "read_only": 1, "suppressed=95": 1} {
			if got := strings.Count(log.String(), text); got != want {
				t.Errorf("the log has %s %d times, want %d", text, got, want)
			}
		}
	})
}
