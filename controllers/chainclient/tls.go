package chainclient

import (
	"context"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/hex"
	"errors"
	"net/http"
	"slices"
	"strings"
	"sync"
)

// maxTransports bounds the transports for TLS, of which each renewal adds some.
const maxTransports = 1024

// ErrCertificate means that a node serves a certificate that is not among its [Pins].
var ErrCertificate = errors.New("it serves another certificate than the operator has given it")

// Pins lists the nodes that serve TLS by IP address, each with the [Fingerprint] of every certificate that it may have.
// The operator has supplied those itself, so it needs neither their authority nor their dates to verify a node.
type Pins map[string][]string

type pinsKey struct{}

// WithPins returns a context whose requests use HTTPS for the listed nodes, and plain HTTP for all others. pins may
// change, but not during a request.
func WithPins(ctx context.Context, pins Pins) context.Context {
	return context.WithValue(ctx, pinsKey{}, pins)
}

// PinsOf returns those of [WithPins], or nil.
func PinsOf(ctx context.Context) Pins {
	pins, _ := ctx.Value(pinsKey{}).(Pins)
	return pins
}

// Fingerprint identifies a certificate together with the intermediate ones that are sent with it.
func Fingerprint(chain ...*x509.Certificate) string {
	hash := sha256.New()
	for _, c := range chain {
		hash.Write(c.Raw)
	}
	return hex.EncodeToString(hash.Sum(nil))
}

// pinningTransport applies the [Pins] of each request.
type pinningTransport struct {
	plain *http.Transport

	mu sync.Mutex
	// secure has a transport for each list of fingerprints, so that no connection is reused under other ones.
	secure map[string]*http.Transport
}

// RoundTrip implements http.RoundTripper.
func (t *pinningTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	accepted, hasTLS := PinsOf(r.Context())[r.URL.Hostname()]
	if !hasTLS {
		return t.plain.RoundTrip(r)
	}

	r = r.Clone(r.Context())
	r.URL.Scheme = "https"
	return t.accepting(accepted).RoundTrip(r)
}

func (t *pinningTransport) accepting(fingerprints []string) *http.Transport {
	t.mu.Lock()
	defer t.mu.Unlock()
	key := strings.Join(fingerprints, " ")
	if known := t.secure[key]; known != nil {
		return known
	}

	secure := t.plain.Clone()
	secure.TLSClientConfig = &tls.Config{
		InsecureSkipVerify: true, //nolint:gosec // VerifyConnection demands one of the exact certificates instead
		VerifyConnection: func(state tls.ConnectionState) error {
			if !slices.Contains(fingerprints, Fingerprint(state.PeerCertificates...)) {
				return ErrCertificate
			}
			return nil
		},
	}
	if len(t.secure) >= maxTransports {
		clear(t.secure) // their idle connections time out
	}
	t.secure[key] = secure
	return secure
}

// CloseIdleConnections is called by http.Client.
func (t *pinningTransport) CloseIdleConnections() {
	t.plain.CloseIdleConnections()

	t.mu.Lock()
	defer t.mu.Unlock()
	for _, secure := range t.secure {
		secure.CloseIdleConnections()
	}
}
