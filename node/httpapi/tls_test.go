package httpapi_test

import (
	"bufio"
	"crypto/tls"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/posnet/posnet/hack/testing/tlstest"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/internal/metrics"
)

// secureWorld is an API with a certificate.
type secureWorld struct {
	*world
	certificate *tlstest.Certificate
	plain       atomic.Int64 // a [httpapi.PlainHTTP]
	metrics     *metrics.HTTP
	failures    prometheus.Counter
}

func newSecureWorld(t *testing.T, plain httpapi.PlainHTTP, opts httpapi.Options) *secureWorld {
	t.Helper()
	w := &secureWorld{
		certificate: tlstest.New(t, tlstest.Options{}),
		metrics:     &metrics.New().HTTP,
		failures:    prometheus.NewCounter(prometheus.CounterOpts{Name: "failures"}),
	}
	w.plain.Store(int64(plain))

	pair := w.certificate.Pair(t)
	opts.Certificate = func() *tls.Certificate { return pair }
	opts.PlainHTTP = func() httpapi.PlainHTTP { return httpapi.PlainHTTP(w.plain.Load()) }
	opts.Metrics = w.metrics
	opts.TLSFailures = w.failures
	w.world = newWorld(t, opts)
	return w
}

func (w *secureWorld) visitWithTLS(t *testing.T, addr string) visitor {
	t.Helper()
	conn := tls.Client(visit(t, here, addr).Conn, w.certificate.Client())
	return visitor{conn, bufio.NewReader(conn)}
}

func TestPlainRequestsAreServedAsTheSettingSays(t *testing.T) {
	t.Parallel()
	const remote, refused = "192.0.2.7:4000", http.StatusUpgradeRequired
	w := newSecureWorld(t, httpapi.PlainHTTPLocal, httpapi.Options{TrustedProxies: []netip.Prefix{netip.MustParsePrefix("192.0.2.0/24")}})

	for name, c := range map[string]struct {
		plain                    httpapi.PlainHTTP
		from, url, header, value string
		want                     int
	}{
		"all serves everyone":          {plain: httpapi.PlainHTTPAll, from: remote, url: "/api/v1/status", want: 200},
		"none serves not even a probe": {plain: httpapi.PlainHTTPNone, from: "127.0.0.1:4000", url: "/ping", want: refused},
		"none serves TLS":              {plain: httpapi.PlainHTTPNone, from: remote, url: "https://node/api/v1/status", want: 200},
		"local serves IPv4 loopback":   {plain: httpapi.PlainHTTPLocal, from: "127.0.0.1:4000", url: "/api/v1/status", want: 200},
		"local serves IPv6 loopback":   {plain: httpapi.PlainHTTPLocal, from: "[::1]:4000", url: "/api/v1/status", want: 200},
		"local serves discovery":       {plain: httpapi.PlainHTTPLocal, from: remote, url: "/api/v1/node/", want: 200},
		"local serves probes":          {plain: httpapi.PlainHTTPLocal, from: remote, url: "/api/v1/ping", want: 200},
		"local refuses the chain":      {plain: httpapi.PlainHTTPLocal, from: remote, url: "/api/v1/status", want: refused},
		"local refuses unknown paths":  {plain: httpapi.PlainHTTPLocal, from: remote, url: "/api/v1/node/other", want: refused},
		"local serves a load balancer's health check": {
			plain: httpapi.PlainHTTPLocal, from: remote, url: "/", header: "User-Agent", value: "GoogleHC/1.0", want: 200,
		},
		"a forwarded address is not local": {
			plain: httpapi.PlainHTTPLocal, from: remote, url: "/api/v1/status", header: "X-Forwarded-For", value: "127.0.0.1", want: refused,
		},
		"a forwarded scheme is not TLS": {
			plain: httpapi.PlainHTTPLocal, from: remote, url: "/api/v1/status", header: "X-Forwarded-Proto", value: "https", want: refused,
		},
	} {
		w.plain.Store(int64(c.plain))
		request := httptest.NewRequest(http.MethodGet, c.url, nil)
		request.RemoteAddr = c.from
		if c.header != "" {
			request.Header.Set(c.header, c.value)
		}

		response := httptest.NewRecorder()
		w.server.Handler().ServeHTTP(response, request)
		if response.Code != c.want {
			t.Errorf("%s: status %d, want %d: %s", name, response.Code, c.want, response.Body)
		}
	}
}

func TestAPrivateNodeIsDiscoveredWithoutTLSAndRefusesTheRestBeforeItAsksForAToken(t *testing.T) {
	t.Parallel()
	w := newSecureWorld(t, httpapi.PlainHTTPLocal, httpapi.Options{PrivateChain: true, Tokens: &httpapi.Tokens{}})

	w.get("/node").is(http.StatusOK, &api.Node{})
	if refusal := w.get("/status").fails(api.CodeHTTPSRequired); !strings.Contains(refusal.Message, "https://") {
		t.Errorf("the refusal does not name the remedy: %s", refusal.Message)
	}
	if got := testutil.ToFloat64(w.metrics.Answers(http.MethodGet, "/api/v1/status", http.StatusUpgradeRequired)); got != 1 {
		t.Errorf("%v refusals are counted, want 1", got)
	}
}

func TestOnePortServesTLSAndPlainHTTPBesideASilentConnection(t *testing.T) {
	t.Parallel()
	w := newSecureWorld(t, httpapi.PlainHTTPAll, httpapi.Options{})
	addr := w.listen(t)

	late := visit(t, here, addr)
	if !w.visitWithTLS(t, addr).asks() || !visit(t, here, addr).asks() {
		t.Fatal("a client is not answered")
	}
	if !late.asks() {
		t.Error("the others were answered only after the silent connection was closed")
	}

	w.plain.Store(int64(httpapi.PlainHTTPNone))
	if late.asks() {
		t.Error("an open connection outlasts the setting")
	}
}

func TestIdleConnectionsOfBothKindsGiveWayToNewOnes(t *testing.T) {
	t.Parallel()
	w := newSecureWorld(t, httpapi.PlainHTTPAll, httpapi.Options{Limits: httpapi.Limits{Connections: 4}})
	addr := w.listen(t)
	for i := range 10 {
		if !w.visitWithTLS(t, addr).asks() || !visit(t, here, addr).asks() {
			t.Fatalf("visitor %d is not answered", i)
		}
	}
}

func TestSilentConnectionsCountTowardsTheLimitAndEndWithTheServer(t *testing.T) {
	t.Parallel()
	w := newSecureWorld(t, httpapi.PlainHTTPAll, httpapi.Options{Limits: httpapi.Limits{Connections: 4}})
	addr := w.listen(t)
	silent := []visitor{visit(t, here, addr), visit(t, here, addr), visit(t, here, addr)}
	if visit(t, here, addr).asks() {
		t.Error("one client has all connections")
	}

	if err := w.server.Shutdown(t.Context()); err != nil {
		t.Fatal(err)
	}
	for _, v := range silent {
		if _, err := v.answers.ReadByte(); err != io.EOF {
			t.Errorf("a silent connection reads %v, want its end", err)
		}
	}
}

func TestFailedHandshakesAreCountedAndProbesAreNot(t *testing.T) {
	t.Parallel()
	w := newSecureWorld(t, httpapi.PlainHTTPNone, httpapi.Options{})
	addr := w.listen(t)
	wantFailures := func(after string, conn net.Conn, want float64) string {
		t.Helper()
		rest, _ := io.ReadAll(conn) // until the server has closed it
		if got := testutil.ToFloat64(w.failures); got != want {
			t.Errorf("after %s, %v failures are counted, want %v", after, got, want)
		}
		return string(rest)
	}

	probe := visit(t, here, addr).Conn.(*net.TCPConn)
	_ = probe.CloseWrite()
	wantFailures("a probe", probe, 0)

	distrustful := visit(t, here, addr)
	if err := tls.Client(distrustful, tlstest.NewAuthority(t).Client()).HandshakeContext(t.Context()); err == nil {
		t.Fatal("a client of another authority accepts the certificate")
	}
	wantFailures("a refused certificate", distrustful, 1)

	plain := visit(t, here, addr)
	_, _ = io.WriteString(plain, "GET /ping HTTP/1.1\r\nHost: x\r\n\r\n")
	if answer := wantFailures("a plain request", plain, 2); !strings.HasPrefix(answer, "HTTP/1.0 400 ") {
		t.Errorf("a plain request gets %q, want status 400", answer)
	}
}
