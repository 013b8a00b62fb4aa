package node

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/posnet/posnet/internal/service/certchain"
	"github.com/posnet/posnet/internal/service/livefile"
)

// apiCertificate is the TLS certificate of the API, which follows its two files.
type apiCertificate struct {
	path      string // of the certificate's file
	pair      *livefile.Value[*tls.Certificate]
	reloading sync.Mutex // so that a change is logged once
}

// loadAPICertificate reads the certificate for the first time.
func loadAPICertificate(settings *APISettings) (*apiCertificate, error) {
	pair, err := livefile.LoadCertificate(settings.TLSCert, settings.TLSKey)
	if err != nil {
		return nil, withCertificateFlags(err)
	}
	return &apiCertificate{path: settings.TLSCert, pair: pair}, nil
}

// expiry is when the current certificate expires, or an authority that is served with it.
func (c *apiCertificate) expiry() time.Time {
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
func (c *apiCertificate) reload(log *slog.Logger) {
	c.reloading.Lock()
	defer c.reloading.Unlock()

	previous := c.pair.Get()
	switch result := c.pair.Reload(); {
	case result.Err != nil && result.ErrChanged:
		log.Warn("the API keeps its previous certificate", "error", withCertificateFlags(result.Err))
	case !result.Value.Leaf.Equal(previous.Leaf):
		log.Info("API certificate changed", "file", c.path, "expires", c.expiry())
	}
}

// withCertificateFlags names the flags that an error of the certificate concerns.
func withCertificateFlags(err error) error {
	if unread, ok := errors.AsType[*livefile.ReadError](err); ok {
		flags := []string{"--api-tls-cert", "--api-tls-key"}
		return fmt.Errorf("%s: %w", flags[unread.Index], err)
	}
	return fmt.Errorf("--api-tls-cert and --api-tls-key are not a certificate and its key in PEM: %w", err)
}
