//go:build unix

package conformance

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"log/slog"
	"net"
	"net/http"
	"sync/atomic"
	"time"
)

// certificate is what a gateway serves, and the ca.crt that verifies it.
type certificate struct {
	served    *tls.Certificate
	authority string
}

// selfSigned is a certificate of cert-manager's self-signed issuer: it has no subject and no key identifiers.
func (s *scene) selfSigned() certificate {
	served := s.certify(serverTemplate(), nil)
	return certificate{served, pemOf(served)}
}

// privatelySigned is a certificate of a new authority.
func (s *scene) privatelySigned() certificate {
	template := &x509.Certificate{Subject: pkix.Name{CommonName: "authority"}, IsCA: true, KeyUsage: x509.KeyUsageCertSign}
	authority := s.certify(template, nil)
	return certificate{s.certify(serverTemplate(), authority), pemOf(authority)}
}

func serverTemplate() *x509.Certificate {
	return &x509.Certificate{IPAddresses: []net.IP{{127, 0, 0, 1}}, KeyUsage: x509.KeyUsageDigitalSignature}
}

// certify makes a key and its certificate, which is self-signed if there is no issuer.
func (s *scene) certify(template *x509.Certificate, issuer *tls.Certificate) *tls.Certificate {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	s.must(err)
	if issuer == nil {
		issuer = &tls.Certificate{Leaf: template, PrivateKey: key}
	}

	template.BasicConstraintsValid = true
	template.NotBefore = time.Now().Add(-time.Hour)
	template.NotAfter = time.Now().Add(24 * time.Hour)
	der, err := x509.CreateCertificate(rand.Reader, template, issuer.Leaf, key.Public(), issuer.PrivateKey)
	s.must(err)
	leaf, err := x509.ParseCertificate(der)
	s.must(err)
	return &tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key, Leaf: leaf}
}

func pemOf(c *tls.Certificate) string {
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: c.Leaf.Raw}))
}

// secureGateway is a gateway with TLS. Each request has its own handshake, and so sees the current certificate.
type secureGateway struct {
	*gateway
	served atomic.Pointer[tls.Certificate]
}

func (s *scene) secureGateway(c certificate, b behaviour) *secureGateway {
	l, err := listen()
	s.must(err)
	g := &secureGateway{gateway: &gateway{url: "https://" + l.Addr().String(), journal: s.journal, current: b}}
	g.served.Store(c.served)

	config := &tls.Config{
		GetCertificate:         func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return g.served.Load(), nil },
		SessionTicketsDisabled: true,
	}
	server := &http.Server{Handler: g, ErrorLog: slog.NewLogLogger(slog.DiscardHandler, slog.LevelInfo)}
	server.SetKeepAlivesEnabled(false)
	go server.Serve(tls.NewListener(l, config))
	s.t.Cleanup(func() { server.Close() })
	return g
}
