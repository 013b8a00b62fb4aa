package livesettings

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/tlstest"
)

func TestTheCertificateEndsWithItsAuthority(t *testing.T) {
	t.Parallel()
	end := time.Date(2040, time.January, 1, 0, 0, 0, 0, time.UTC)
	team := tlstest.New(t, tlstest.Options{Issuer: tlstest.NewAuthority(t), Authority: true, NotAfter: end})
	served := tlstest.New(t, tlstest.Options{Issuer: team})

	dir := t.TempDir()
	certFile, keyFile := filepath.Join(dir, "tls.crt"), filepath.Join(dir, "tls.key")
	if err := errors.Join(os.WriteFile(certFile, served.Chain, 0o600), os.WriteFile(keyFile, served.Key, 0o600)); err != nil {
		t.Fatal(err)
	}

	s := &Settings{memory: new(Memory)}
	if err := s.AddCertificate(certFile, keyFile); err != nil {
		t.Fatal(err)
	}
	if got := s.Certificate().Expiry(); !got.Equal(end) {
		t.Errorf("the expiry is %v, want %v", got, end)
	}
}
