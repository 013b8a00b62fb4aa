package apitls

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/rsa"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/dustin/go-humanize"

	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/pkg/server/certchain"
)

const (
	// maxPairBytes is how much of tls.crt and of tls.key a node reads.
	maxPairBytes = 64 << 10
	// maxCABytes leaves room in a ConfigMap for old and new authorities.
	maxCABytes = 256 << 10
)

// Pair is the content of a Secret with a certificate, in PEM.
type Pair struct {
	Chain, Key []byte
	// CA has the authorities of Chain. It may be empty.
	CA []byte
}

// Equal reports whether two pairs, which may be nil, have the same content.
func (p *Pair) Equal(other *Pair) bool {
	if p == nil || other == nil {
		return p == other
	}
	return bytes.Equal(p.Chain, other.Chain) && bytes.Equal(p.Key, other.Key) && bytes.Equal(p.CA, other.CA)
}

// certificate is a pair with which a node can start.
type certificate struct {
	pair        *Pair
	chain       []*x509.Certificate
	authorities []*x509.Certificate // empty: those of the system
	fingerprint string
}

var errMissing = errors.New("there is no certificate")

// parse takes a nil pair as missing. No error quotes the key.
func parse(p *Pair) (*certificate, error) {
	switch {
	case p == nil:
		return nil, errMissing
	case max(len(p.Chain), len(p.Key)) > maxPairBytes:
		return nil, fmt.Errorf("tls.crt and tls.key may each have at most %s", humanize.IBytes(maxPairBytes))
	case len(p.CA) > maxCABytes:
		return nil, fmt.Errorf("ca.crt may have at most %s", humanize.IBytes(maxCABytes))
	}

	loaded, err := tls.X509KeyPair(p.Chain, p.Key)
	if err != nil {
		return nil, fmt.Errorf("tls.crt and tls.key are not a certificate and its key in PEM (%w)", err)
	}
	chain := parseBundle(p.Chain)
	if len(chain) != len(loaded.Certificate) {
		return nil, errors.New("tls.crt has a damaged certificate")
	}
	if hasWeakKey(chain[0]) {
		return nil, errors.New("clients refuse so short a key: RSA needs 2048 bits, and ECDSA 256")
	}

	c := &certificate{pair: p, chain: chain, authorities: parseBundle(p.CA), fingerprint: chainclient.Fingerprint(chain...)}
	switch {
	case len(c.authorities) > 0:
	case len(bytes.TrimSpace(p.CA)) > 0:
		return nil, errors.New("ca.crt has no certificate in PEM")
	case isSelfSigned(chain[0]):
		c.authorities = chain[:1]
	}
	return c, nil
}

func hasWeakKey(c *x509.Certificate) bool {
	switch key := c.PublicKey.(type) {
	case *rsa.PublicKey:
		return key.N.BitLen() < 2048
	case *ecdsa.PublicKey:
		return key.Params().BitSize < 256
	}
	return false
}

func isSelfSigned(c *x509.Certificate) bool {
	return bytes.Equal(c.RawIssuer, c.RawSubject) && c.CheckSignature(c.SignatureAlgorithm, c.RawTBSCertificate, c.Signature) == nil
}

// parseBundle skips what is no certificate, as clients do.
func parseBundle(text []byte) (certificates []*x509.Certificate) {
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		c, err := x509.ParseCertificate(block.Bytes)
		if err == nil && block.Type == "CERTIFICATE" {
			certificates = append(certificates, c)
		}
	}
	return certificates
}

func encodeBundle(certificates []*x509.Certificate) (text []byte) {
	for _, c := range certificates {
		text = append(text, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: c.Raw})...)
	}
	return text
}

// Errors of [certificate.check] that only time causes.
var (
	errExpired = errors.New("the certificate expired")
	errEarly   = errors.New("the certificate is not valid before")
)

// check returns why a client would refuse the certificate, or else until when it will not. Its errors do not change
// with now, since they become part of the status.
func (c *certificate) check(host string, now time.Time) (expires time.Time, err error) {
	leaf := c.chain[0]
	switch {
	case leaf.VerifyHostname(host) != nil:
		return time.Time{}, fmt.Errorf("the certificate lacks the DNS name %s", host)
	case now.After(leaf.NotAfter):
		return time.Time{}, fmt.Errorf("%w at %s", errExpired, timestamp(leaf.NotAfter))
	case now.Before(leaf.NotBefore):
		return time.Time{}, fmt.Errorf("%w %s", errEarly, timestamp(leaf.NotBefore))
	}

	roots := c.authorities
	if len(roots) == 0 {
		roots = c.chain[:1] // the operator does not know which authorities the systems of clients have
	}
	chains, err := c.verify(roots, now)
	invalid, isInvalid := errors.AsType[x509.CertificateInvalidError](err)
	switch {
	case isInvalid && invalid.Reason == x509.IncompatibleUsage:
		return time.Time{}, errors.New("the certificate lacks the usage \"server auth\"")
	case isInvalid && invalid.Reason == x509.Expired:
		return time.Time{}, fmt.Errorf("an authority of the certificate is valid only from %s to %s",
			timestamp(invalid.Cert.NotBefore), timestamp(invalid.Cert.NotAfter))
	case err != nil:
		return time.Time{}, errors.New("ca.crt does not verify tls.crt, which must include any intermediate certificates")
	case len(c.authorities) == 0:
		return c.expiry(), nil // the verified chain lacks the intermediates
	}

	for _, chain := range chains {
		first := slices.MinFunc(chain, func(a, b *x509.Certificate) int { return a.NotAfter.Compare(b.NotAfter) })
		if first.NotAfter.After(expires) {
			expires = first.NotAfter
		}
	}
	return expires, nil
}

// expiry is the earliest one of the certificate and its authorities. Unlike check, it also knows one that has passed.
func (c *certificate) expiry() time.Time {
	return certchain.Expiry(c.chain[0], slices.Concat(c.chain[1:], c.authorities))
}

// trustedBy reports whether a client accepts the certificate if it has these authorities, and those of its system.
func (c *certificate) trustedBy(authorities []*x509.Certificate, now time.Time) bool {
	if len(c.authorities) == 0 {
		return true
	}
	if isSelfSigned(c.chain[0]) { // OpenSSL does not accept an earlier one with the same key
		return slices.ContainsFunc(authorities, c.chain[0].Equal)
	}
	_, err := c.verify(authorities, now)
	return err == nil
}

func (c *certificate) verify(roots []*x509.Certificate, now time.Time) ([][]*x509.Certificate, error) {
	return c.chain[0].Verify(x509.VerifyOptions{Roots: pool(roots), Intermediates: pool(c.chain[1:]), CurrentTime: now})
}

func pool(certificates []*x509.Certificate) *x509.CertPool {
	p := x509.NewCertPool()
	for _, c := range certificates {
		p.AddCert(c)
	}
	return p
}

func timestamp(t time.Time) string { return t.UTC().Format(time.RFC3339) }
