package chainclient_test

import (
	"crypto/tls"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/hack/testing/tlstest"
)

func TestANodeWithTLSGetsARequestOnlyIfItHasAPinnedCertificate(t *testing.T) {
	t.Parallel()
	intermediate := tlstest.New(t, tlstest.Options{Issuer: tlstest.NewAuthority(t), Authority: true})
	expired := tlstest.New(t, tlstest.Options{Issuer: intermediate, NotAfter: time.Now().Add(-time.Hour)})
	own, other := chainclient.Fingerprint(expired.Leaf, intermediate.Leaf), chainclient.Fingerprint(intermediate.Leaf)

	var requests atomic.Int32
	node := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		requests.Add(1)
		_, _ = io.WriteString(w, `{"height": 7}`)
	}))
	node.TLS = &tls.Config{Certificates: []tls.Certificate{*expired.Pair(t)}}
	node.Config.ErrorLog = slog.NewLogLogger(slog.DiscardHandler, slog.LevelError)
	node.StartTLS()
	t.Cleanup(node.Close)

	c := chainclient.New(time.Minute)
	t.Cleanup(c.CloseIdle)
	status := func(pins chainclient.Pins) (chainclient.Status, error) {
		return c.Status(chainclient.WithPins(t.Context(), pins), node.Listener.Addr().String(), "token")
	}

	if got, err := status(chainclient.Pins{"127.0.0.1": {other, own}}); err != nil || got.Height != 7 {
		t.Errorf("with its certificate among the pins: height %d, %v", got.Height, err)
	}
	for _, accepted := range [][]string{{other}, nil} {
		if _, err := status(chainclient.Pins{"127.0.0.1": accepted}); !errors.Is(err, chainclient.ErrCertificate) {
			t.Errorf("with the pins %v: got %v, want %v", accepted, err, chainclient.ErrCertificate)
		}
	}
	if _, err := status(chainclient.Pins{"127.0.0.2": {own}}); err == nil {
		t.Error("a node that is not listed is asked over TLS")
	}
	if got := requests.Load(); got != 1 {
		t.Errorf("the node has got %d requests, want 1", got)
	}
}
