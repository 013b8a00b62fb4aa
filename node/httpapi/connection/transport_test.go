package connection_test

import (
	"crypto/tls"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/tlstest"
	"github.com/posnet/posnet/node/httpapi/connection"
)

// echo is a server that answers with the body of the request. It makes a handshake for each.
type echo struct {
	url  string
	pair atomic.Pointer[tls.Certificate]
}

func newEcho(t *testing.T, certificate *tlstest.Certificate) *echo {
	e := &echo{}
	e.pair.Store(certificate.Pair(t))

	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		w.Write(body)
	}))
	server.Config.ErrorLog = slog.NewLogLogger(slog.DiscardHandler, slog.LevelError)
	server.Config.SetKeepAlivesEnabled(false)
	server.TLS = &tls.Config{GetConfigForClient: func(*tls.ClientHelloInfo) (*tls.Config, error) {
		return &tls.Config{Certificates: []tls.Certificate{*e.pair.Load()}}, nil
	}}
	server.StartTLS()
	t.Cleanup(server.Close)
	e.url = server.URL
	return e
}

func (e *echo) ask(t *testing.T, h *http.Client) error {
	t.Helper()
	res, err := h.Post(e.url, "text/plain", strings.NewReader("payment"))
	if err != nil {
		return err
	}
	defer res.Body.Close()

	if body, _ := io.ReadAll(res.Body); string(body) != "payment" {
		t.Errorf("the server got %q", body)
	}
	return nil
}

func clientOf(t *testing.T, s *connection.Settings) *http.Client {
	t.Helper()
	transport, err := s.Transport(connection.DefaultTransport)
	must(t, err)
	t.Cleanup(transport.CloseIdleConnections)
	return &http.Client{Transport: transport}
}

func TestANewAuthorityFailsNoRequestOnceItIsInTheFile(t *testing.T) {
	t.Parallel()
	before, after := tlstest.NewAuthority(t), tlstest.NewAuthority(t)
	server := newEcho(t, tlstest.New(t, tlstest.Options{Issuer: before}))
	dir := directory(t, files{"ca.crt": "\ufeff" + strings.ReplaceAll(string(before.Chain), "\n", "\r\n")})
	h := clientOf(t, load(t, dir))
	must(t, server.ask(t, h))

	server.pair.Store(tlstest.New(t, tlstest.Options{Issuer: after}).Pair(t))
	write(t, dir, files{"ca.crt": ""})
	if err := server.ask(t, h); !connection.IsCertificateError(err) {
		t.Errorf("before the file has the authority: got %v", err)
	}

	write(t, dir, files{"ca.crt": string(before.Chain) + string(after.Chain)})
	must(t, server.ask(t, h))
}

func TestTheServerNameReplacesTheHostOfTheURL(t *testing.T) {
	t.Parallel()
	certificate := tlstest.New(t, tlstest.Options{Host: "web-api"})
	server := newEcho(t, certificate)
	named := func(name string) *http.Client {
		return clientOf(t, load(t, directory(t, files{"ca.crt": string(certificate.Chain), "server-name": name})))
	}

	must(t, server.ask(t, named("web-api\n")))
	if err := server.ask(t, named("other-api")); err == nil || !strings.Contains(err.Error(), "server-name") {
		t.Errorf("with another name: got %v", err)
	}
}

func TestACertificateErrorSaysWhatToSet(t *testing.T) {
	t.Parallel()
	valid := tlstest.New(t, tlstest.Options{})
	expired := tlstest.New(t, tlstest.Options{NotAfter: time.Now().Add(-time.Hour)})
	dir := directory(t, files{"ca.crt": string(expired.Chain)})

	for says, err := range map[string]error{
		"set POSNET_CONNECTION_DIR": newEcho(t, valid).ask(t, clientOf(t, &connection.Settings{})),
		"authority to " + dir:       newEcho(t, valid).ask(t, clientOf(t, load(t, dir))),
		"renew":                     newEcho(t, expired).ask(t, clientOf(t, load(t, dir))),
	} {
		if !connection.IsCertificateError(err) || !strings.Contains(err.Error(), says) {
			t.Errorf("got %v, want %q", err, says)
		}
	}
}

func TestAFileOfAuthoritiesWithoutACertificateIsAnError(t *testing.T) {
	t.Parallel()
	_, err := load(t, directory(t, files{"ca.crt": "text"})).Transport(connection.DefaultTransport)
	if err == nil || !strings.Contains(err.Error(), "ca.crt: the file has no certificate") {
		t.Errorf("got %v", err)
	}
}
