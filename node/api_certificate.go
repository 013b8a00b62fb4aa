package node

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/node/textfile"
)

// maxCertificateBytes is the size limit of the file of a certificate with its chain, and of the file of its key.
const maxCertificateBytes = 64 << 10

// apiCertificate is the TLS certificate of the API, which follows its two files.
type apiCertificate struct {
	current atomic.Pointer[tls.Certificate]

	reloading  sync.Mutex
	chain, key pemFile
	lastFault  string // the last error that was logged, or ""
}

// pemFile is a file of a certificate or of its key.
type pemFile struct {
	flag, path string
	pipe       bool   // it can be read only once
	text       []byte // of the last reading
}

// loadAPICertificate reads the certificate for the first time.
func loadAPICertificate(settings *APISettings) (*apiCertificate, error) {
	c := &apiCertificate{
		chain: pemFile{flag: "--api-tls-cert", path: settings.TLSCert, pipe: textfile.IsPipe(settings.TLSCert)},
		key:   pemFile{flag: "--api-tls-key", path: settings.TLSKey, pipe: textfile.IsPipe(settings.TLSKey)},
	}
	if _, err := c.load(); err != nil {
		return nil, err
	}
	return c, nil
}

// expiry is when the current certificate expires.
func (c *apiCertificate) expiry() time.Time { return c.current.Load().Leaf.NotAfter }

// reload applies a change of the files. While they are not a valid pair, as between the two writes of a renewal, the
// previous certificate stays.
func (c *apiCertificate) reload(log *slog.Logger) {
	c.reloading.Lock()
	defer c.reloading.Unlock()

	changed, err := c.load()
	if err != nil {
		if err.Error() != c.lastFault {
			log.Warn("the API keeps its previous certificate", "error", err)
		}
		c.lastFault = err.Error()
		return
	}

	c.lastFault = ""
	if changed {
		log.Info("API certificate changed", "file", c.chain.path, "expires", c.expiry())
	}
}

// load makes the certificate in the files the current one, and reports whether it replaced another.
func (c *apiCertificate) load() (changed bool, err error) {
	if err := c.chain.read(); err != nil {
		return false, err
	}
	if err := c.key.read(); err != nil {
		return false, err
	}

	pair, err := tls.X509KeyPair(c.chain.text, c.key.text)
	if err != nil {
		return false, fmt.Errorf("--api-tls-cert and --api-tls-key are not a certificate and its key in PEM: %w", err)
	}
	pair.Leaf, err = x509.ParseCertificate(pair.Certificate[0]) // GODEBUG can make X509KeyPair leave it nil
	if err != nil {
		return false, fmt.Errorf("--api-tls-cert: %w", err)
	}

	previous := c.current.Swap(&pair)
	return previous != nil && !bytes.Equal(previous.Certificate[0], pair.Certificate[0]), nil
}

func (f *pemFile) read() error {
	if f.pipe && f.text != nil {
		return nil
	}

	text, err := textfile.Read(f.path, maxCertificateBytes)
	if err != nil {
		return fmt.Errorf("%s: %w", f.flag, err)
	}
	f.text = text
	return nil
}
