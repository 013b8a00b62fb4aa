package livesettings

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/pkg/files/livefile"
	"github.com/posnet/posnet/pkg/program/terminal"
	"github.com/posnet/posnet/pkg/server/certchain"
)

// Certificate is the TLS certificate of the API, which follows its two files.
type Certificate struct {
	path      string // of the certificate's file
	pair      *livefile.Value[*tls.Certificate]
	reloading sync.Mutex // so that a change is logged once
}

// AddCertificate makes the settings follow the API's certificate. Its files must be valid when the process starts.
func (s *Settings) AddCertificate(certFile, keyFile string) error {
	if s.memory.certificate == nil {
		pair, err := livefile.LoadCertificate(certFile, keyFile)
		if err != nil {
			return withCertificateFlags(err)
		}
		s.memory.certificate = &Certificate{path: certFile, pair: pair}
	}

	s.certificate = s.memory.certificate
	return nil
}

// Certificate returns the API's certificate, or nil if the API has no TLS.
func (s *Settings) Certificate() *Certificate { return s.certificate }

// Get returns the current certificate with its key.
func (c *Certificate) Get() *tls.Certificate { return c.pair.Get() }

// Expiry is when the current certificate expires, or a CA that is served with it.
func (c *Certificate) Expiry() time.Time {
	pair := c.pair.Get()
	var authorities []*x509.Certificate
	for _, der := range pair.Certificate[1:] {
		if authority, err := x509.ParseCertificate(der); err == nil {
			authorities = append(authorities, authority)
		}
	}
	return certchain.Expiry(pair.Leaf, authorities)
}

// reload applies a change of the files, and logs it.
func (c *Certificate) reload(log *slog.Logger) {
	c.reloading.Lock()
	defer c.reloading.Unlock()

	previous := c.pair.Get()
	switch result := c.pair.Reload(); {
	case result.Err != nil && result.ErrChanged:
		log.Warn("failed to reload the API certificate: the previous one stays", "error", withCertificateFlags(result.Err))
	case !result.Value.Leaf.Equal(previous.Leaf):
		log.Info("API certificate changed", "file", c.path, "expires", c.Expiry())
	}
}

// withCertificateFlags names the flags that an error of the certificate concerns.
func withCertificateFlags(err error) error {
	if unread, ok := errors.AsType[*livefile.ReadError](err); ok {
		flags := []string{"--api-tls-cert", "--api-tls-key"}
		return fmt.Errorf("%s: %w", flags[unread.Index], terminal.HideSecret(err))
	}
	return fmt.Errorf("--api-tls-cert and --api-tls-key are not a certificate and its key in PEM: %w", err)
}

// PlainHTTP returns who may use the API without TLS, although it has a certificate.
func (s *Settings) PlainHTTP() httpapi.PlainHTTP { return *s.plainHTTP.Load() }

// ParsePlainHTTP reads the value of --api-plain-http, or of the live setting plain-http.
func ParsePlainHTTP(value string) (*httpapi.PlainHTTP, error) {
	switch value {
	case "none":
		return new(httpapi.PlainHTTPNone), nil
	case "local":
		return new(httpapi.PlainHTTPLocal), nil
	case "all":
		return new(httpapi.PlainHTTPAll), nil
	}
	return nil, fmt.Errorf("%q is not none, local or all", value)
}
