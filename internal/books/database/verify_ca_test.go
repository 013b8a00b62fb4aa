package database

import (
	"crypto/x509"
	"encoding/pem"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/hack/testing/tlstest"
)

func TestVerifyCAAcceptsAnotherNameOnlyFromItsOwnAuthority(t *testing.T) { // sets the environment: not in parallel
	t.Setenv("PGSSLMODE", "verify-ca")
	certificate := tlstest.New(t, tlstest.Options{Host: "db"}).Pair(t).Leaf
	file := filepath.Join(t.TempDir(), "ca.crt")
	require.NoError(t, os.WriteFile(file, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate.Raw}), 0o600))

	for connection, want := range map[string]bool{
		"host=db":                                     true,
		"host=db hostaddr=127.0.0.2 sslsni=0":         true,
		"host=other sslrootcert=" + file:              true,
		"host=other sslmode=require":                  true,
		"host=other":                                  false,
		"host=db,other":                               false,
		"host=other hostaddr=127.0.0.1":               false,
		"postgres://other/books?sslmode=verify-ca":    false,
		"host=other sslmode=verify-ca sslrootcert=''": false,
	} {
		config, err := configure(connection)
		require.NoError(t, err)
		attempts := attemptsOf(config)
		verify := attempts[len(attempts)-1].TLSConfig.VerifyPeerCertificate

		// The system's authorities have not signed the certificate, but its name is checked first.
		accepts := verify == nil || !errors.As(verify([][]byte{certificate.Raw}, nil), new(x509.HostnameError))
		if accepts != want {
			t.Errorf("%s accepts the name db: %t, want %t", connection, accepts, want)
		}
	}
}
