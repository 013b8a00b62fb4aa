// Package tlstest issues certificates for tests.
package tlstest

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"net"
	"slices"
	"testing"
	"time"
)

// Certificate is a certificate with its key.
type Certificate struct {
	Leaf *x509.Certificate
	// Chain has the certificate and the intermediate authorities in PEM, and Key its key.
	Chain, Key []byte

	private      ed25519.PrivateKey
	intermediate bool
}

// Options describe a certificate. It is always valid for 127.0.0.1.
type Options struct {
	// Issuer signs it. Nil: it is self-signed.
	Issuer *Certificate
	// Authority lets it sign others.
	Authority bool
	// Host is its DNS name; empty: none.
	Host string
	// NotBefore and NotAfter default to the years 2000 and 2100.
	NotBefore, NotAfter time.Time
}

// NewAuthority returns a root certificate.
func NewAuthority(t testing.TB) *Certificate {
	t.Helper()
	return New(t, Options{Authority: true})
}

// New issues a certificate for a new key.
func New(t testing.TB, o Options) *Certificate {
	t.Helper()
	public, private, err := ed25519.GenerateKey(nil)
	check(t, err)

	c := &Certificate{Leaf: o.template(), private: private, intermediate: o.Authority && o.Issuer != nil}
	issuer := o.Issuer
	if issuer == nil {
		issuer = c
	}
	der, err := x509.CreateCertificate(rand.Reader, c.Leaf, issuer.Leaf, public, issuer.private)
	check(t, err)
	c.Leaf, err = x509.ParseCertificate(der)
	check(t, err)
	key, err := x509.MarshalPKCS8PrivateKey(private)
	check(t, err)

	c.Key = pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})
	c.Chain = pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
	if issuer.intermediate {
		c.Chain = slices.Concat(c.Chain, issuer.Chain)
	}
	return c
}

func (o Options) template() *x509.Certificate {
	c := &x509.Certificate{
		Subject:               pkix.Name{CommonName: rand.Text()},
		IPAddresses:           []net.IP{net.IPv4(127, 0, 0, 1)},
		NotBefore:             orYear(o.NotBefore, 2000),
		NotAfter:              orYear(o.NotAfter, 2100),
		IsCA:                  o.Authority,
		BasicConstraintsValid: true,
	}
	if o.Host != "" {
		c.DNSNames = []string{o.Host}
	}
	return c
}

func orYear(t time.Time, year int) time.Time {
	if t.IsZero() {
		return time.Date(year, time.January, 1, 0, 0, 0, 0, time.UTC)
	}
	return t
}

// Pair returns the certificate for a server.
func (c *Certificate) Pair(t testing.TB) *tls.Certificate {
	t.Helper()
	pair, err := tls.X509KeyPair(c.Chain, c.Key)
	check(t, err)
	return &pair
}

// Client returns the settings of a client that trusts only this certificate, and those that it has issued.
func (c *Certificate) Client() *tls.Config {
	roots := x509.NewCertPool()
	roots.AddCert(c.Leaf)
	return &tls.Config{RootCAs: roots, ServerName: "127.0.0.1", MinVersion: tls.VersionTLS12}
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatalf("issue a certificate: %v", err)
	}
}
