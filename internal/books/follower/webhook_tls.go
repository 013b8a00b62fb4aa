package follower

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/posnet/posnet/pkg/files/livefile"
)

// maxCABytes leaves room for a bundle of all public CAs.
const maxCABytes = 2 << 20

// newTransport returns a transport that trusts only these CAs, or those of the system if there are none.
func newTransport(rootCAs *x509.CertPool) *http.Transport {
	return &http.Transport{
		Proxy:             http.ProxyFromEnvironment,
		IdleConnTimeout:   30 * time.Second,
		TLSClientConfig:   &tls.Config{RootCAs: rootCAs, MinVersion: tls.VersionTLS12},
		ForceAttemptHTTP2: true,
	}
}

func parseCAs(path string, text []byte) (*x509.CertPool, error) {
	pool := x509.NewCertPool()
	if !pool.AppendCertsFromPEM(text) {
		return nil, fmt.Errorf("%s has no certificate in PEM, which begins with BEGIN CERTIFICATE", path)
	}
	return pool, nil
}

// trust makes the webhook verify its receiver with the CAs in a file.
func (w *webhook) trust(path string) error {
	if !w.usesTLS {
		return errors.New("--post-ca-file needs a --post URL that begins with https://")
	}

	parse := func(contents [][]byte) (*x509.CertPool, error) { return parseCAs(path, contents[0]) }
	rootCAs, err := livefile.Load(parse, livefile.Text(path, maxCABytes))
	if err != nil {
		return fmt.Errorf("--post-ca-file: %w", err)
	}
	w.rootCAs = rootCAs
	w.http.Transport = newTransport(rootCAs.Get())
	return nil
}

// refresh reads the secrets and the CAs again. That costs much less than a request.
func (w *webhook) refresh() {
	reload(w.secrets, "--secret-file", w.reloaded)
	if w.rootCAs == nil {
		return
	}

	if rootCAs := reload(w.rootCAs, "--post-ca-file", w.reloaded); rootCAs.Changed {
		w.close()
		w.http.Transport = newTransport(rootCAs.Value)
	}
}

// reload reads the file of a flag again, and reports a change or a new error.
func reload[T any](file *livefile.Value[T], flag string, report func(flag string, err error)) livefile.Result[T] {
	result := file.Reload()
	if result.Changed || result.Err != nil && result.ErrChanged {
		report(flag, result.Err)
	}
	return result
}
