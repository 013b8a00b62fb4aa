// Package certchain tells for how long clients accept a TLS certificate together with its authorities.
package certchain

import (
	"bytes"
	"crypto/x509"
	"time"
)

// maxDepth limits the authorities that are followed, since they may have signed each other.
const maxDepth = 10

// Expiry is the earliest expiry of leaf and of the authorities above it. It ignores those that are not above it. Of an
// authority that is listed twice, as after its renewal, the later certificate counts.
func Expiry(leaf *x509.Certificate, authorities []*x509.Certificate) time.Time {
	expiry, c := leaf.NotAfter, leaf
	for range maxDepth {
		c = issuerOf(c, authorities)
		if c == nil {
			break
		}
		if c.NotAfter.Before(expiry) {
			expiry = c.NotAfter
		}
	}
	return expiry
}

// issuerOf returns nil for a root, and if none of the authorities has signed c.
func issuerOf(c *x509.Certificate, authorities []*x509.Certificate) (issuer *x509.Certificate) {
	if signs(c, c) {
		return nil
	}
	for _, authority := range authorities {
		lastsLonger := issuer == nil || authority.NotAfter.After(issuer.NotAfter)
		if lastsLonger && signs(authority, c) {
			issuer = authority
		}
	}
	return issuer
}

func signs(authority, c *x509.Certificate) bool {
	return bytes.Equal(authority.RawSubject, c.RawIssuer) && c.CheckSignatureFrom(authority) == nil
}
