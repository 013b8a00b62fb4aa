package connection

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net/http"
	"sync"
	"time"
)

// maxAuthoritiesBytes is several times the size of a system's bundle.
const maxAuthoritiesBytes = 4 << 20

// BuildTransport returns a new transport that has these TLS settings.
type BuildTransport func(*tls.Config) *http.Transport

// Transport trusts the certificate authorities of a file in addition to those of the system. It reads the file again
// every five seconds, and at once after a certificate error. The last valid file outlasts a failure to do so.
type Transport struct {
	file       *changingFile // nil: only the system's authorities
	serverName string
	build      BuildTransport

	mu          sync.Mutex
	authorities string          // in PEM format
	current     *http.Transport // trusts them; nil until it is needed
}

// NewTransport returns a transport for a file of authorities, which must be valid now. Without a file, it trusts only
// the system's.
func NewTransport(file string, build BuildTransport) (*Transport, error) {
	t := newTransport(file, build)
	if _, err := t.readAuthorities(0); err != nil {
		return nil, err
	}
	return t, nil
}

func newTransport(file string, build BuildTransport) *Transport {
	t := &Transport{build: build}
	if file != "" {
		t.file = newChangingFile(absolute(file), maxAuthoritiesBytes, checkAuthorities)
	}
	return t
}

func checkAuthorities(text string) (string, error) {
	if !x509.NewCertPool().AppendCertsFromPEM([]byte(text)) {
		return "", errors.New("the file has no certificate in PEM format")
	}
	return text, nil
}

func (t *Transport) readAuthorities(age time.Duration) (string, error) {
	if t.file == nil {
		return "", nil
	}
	return t.file.get(age)
}

// RoundTrip implements [http.RoundTripper]. If the authorities have changed after a certificate error, it repeats the
// request, of which nothing was sent.
func (t *Transport) RoundTrip(req *http.Request) (*http.Response, error) {
	first := t.transport(maxAge)
	res, err := first.RoundTrip(req)
	if !IsCertificateError(err) {
		return res, err
	}

	second := t.transport(0)
	again, canRepeat := rewound(req)
	if second == first || !canRepeat {
		return nil, err
	}
	return second.RoundTrip(again)
}

// rewound returns a copy of a request whose body is unread.
func rewound(req *http.Request) (*http.Request, bool) {
	again := req.Clone(req.Context())
	if req.Body == nil || req.Body == http.NoBody {
		return again, true
	}
	if req.GetBody == nil {
		return nil, false
	}

	body, err := req.GetBody()
	again.Body = body
	return again, err == nil
}

// transport returns one that trusts what the file had at most age ago.
func (t *Transport) transport(age time.Duration) *http.Transport {
	t.mu.Lock()
	defer t.mu.Unlock()

	authorities, _ := t.readAuthorities(age) // the file has never had any
	if t.current != nil && authorities == t.authorities {
		return t.current
	}

	if t.current != nil {
		t.current.CloseIdleConnections() // and the others, when their requests end
	}
	t.authorities = authorities
	t.current = t.build(t.tlsConfig())
	return t.current
}

func (t *Transport) tlsConfig() *tls.Config {
	config := &tls.Config{MinVersion: tls.VersionTLS12, ServerName: t.serverName}
	if t.authorities == "" {
		return config
	}

	pool, err := x509.SystemCertPool()
	if err != nil {
		pool = x509.NewCertPool()
	}
	pool.AppendCertsFromPEM([]byte(t.authorities))
	config.RootCAs = pool
	return config
}

// CloseIdleConnections is what [http.Client.CloseIdleConnections] calls.
func (t *Transport) CloseIdleConnections() {
	t.mu.Lock()
	defer t.mu.Unlock()

	if t.current != nil {
		t.current.CloseIdleConnections()
	}
}

// IsCertificateError reports whether a server's certificate could not be verified.
func IsCertificateError(err error) bool {
	_, ok := errors.AsType[*tls.CertificateVerificationError](err)
	return ok
}
