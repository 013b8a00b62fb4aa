package bucket

import (
	"crypto/tls"
	"net/http"
	"net/http/httptest"
	"os"
	"testing"

	"github.com/posnet/posnet/hack/testing/tlstest"
)

func TestARenewedBundleIsReadAgain(t *testing.T) {
	certificate := tlstest.New(t, tlstest.Options{})
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { writePage(w, "", "a") }))
	server.TLS = &tls.Config{Certificates: []tls.Certificate{*certificate.Pair(t)}}
	server.StartTLS()
	use(t, server)

	bundle := writeFile(t, string(tlstest.NewAuthority(t).Chain))
	t.Setenv("AWS_CA_BUNDLE", bundle)
	b := mustOpen(t, "s3://books", Options{Create: true})
	_, err := b.List(t.Context(), "")
	wantError(t, err, "AWS_CA_BUNDLE")

	must(t, os.WriteFile(bundle, certificate.Chain, 0o600))
	wantNames(t, b, "", "a")
}

func TestTheAuthoritiesOfNodesDoNotCountForABucket(t *testing.T) {
	certificate := tlstest.New(t, tlstest.Options{})
	server := httptest.NewUnstartedServer(http.NotFoundHandler())
	server.TLS = &tls.Config{Certificates: []tls.Certificate{*certificate.Pair(t)}}
	server.StartTLS()
	use(t, server)

	dir := t.TempDir()
	must(t, os.WriteFile(dir+"/ca.crt", certificate.Chain, 0o600))
	t.Setenv("POSNET_CONNECTION_DIR", dir)
	_, err := mustOpen(t, "s3://books", Options{}).List(t.Context(), "")
	wantError(t, err, "AWS_CA_BUNDLE")
}

func TestARotatedFileOfCredentialsIsReadAgain(t *testing.T) {
	identityServer(t)
	file := writeFile(t, "[default]\naws_access_key_id = first\naws_secret_access_key = s\n")
	t.Setenv("AWS_SHARED_CREDENTIALS_FILE", file)
	b := mustOpen(t, "s3://books", Options{})
	wantNames(t, b, "", "by-first")

	must(t, os.WriteFile(file, []byte("[default]\naws_access_key_id = second\naws_secret_access_key = s\n"), 0o600))
	wantNames(t, b, "", "by-second")
}
