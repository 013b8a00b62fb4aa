package node

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/internal/metrics"
	"github.com/posnet/posnet/pkg/telemetry"
)

// testCertificate is a self-signed certificate for loopback.
type testCertificate struct {
	leaf       *x509.Certificate
	chain, key []byte // PEM
}

func newTestCertificate(t *testing.T) testCertificate {
	t.Helper()
	public, private, err := ed25519.GenerateKey(nil)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}, NotAfter: time.Now().Add(24 * time.Hour)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, public, private)
	if err != nil {
		t.Fatal(err)
	}
	leaf, err := x509.ParseCertificate(der)
	if err != nil {
		t.Fatal(err)
	}
	key, err := x509.MarshalPKCS8PrivateKey(private)
	if err != nil {
		t.Fatal(err)
	}

	return testCertificate{
		leaf:  leaf,
		chain: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}),
		key:   pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}),
	}
}

// askNodeTrusting requests /node on a new connection, as a client that trusts only this certificate.
func (c testCertificate) askNodeTrusting(t *testing.T, url string) error {
	t.Helper()
	roots := x509.NewCertPool()
	roots.AddCert(c.leaf)
	transport := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}, DisableKeepAlives: true}

	api, err := client.New(url, &http.Client{Transport: transport})
	if err != nil {
		t.Fatal(err)
	}
	_, err = api.Node(t.Context())
	return err
}

func writePEM(t *testing.T, path string, text []byte) {
	t.Helper()
	if err := os.WriteFile(path, text, 0o600); err != nil {
		t.Fatal(err)
	}
}

// configWithTLS is the configuration of a node without a chain whose API has the certificate.
func configWithTLS(t *testing.T, c testCertificate) *Config {
	t.Helper()
	dir := t.TempDir()
	cfg := DefaultConfig()
	cfg.DataDir = filepath.Join(dir, "data")
	cfg.IP = "127.0.0.1"
	cfg.APIPort = 0
	cfg.PrivatePort = -1
	cfg.Log = telemetry.NewLogging(telemetry.LogOptions{Output: io.Discard})
	cfg.API.TLSCert = filepath.Join(dir, "tls.crt")
	cfg.API.TLSKey = filepath.Join(dir, "tls.key")

	writePEM(t, cfg.API.TLSCert, c.chain)
	writePEM(t, cfg.API.TLSKey, c.key)
	return &cfg
}

func TestTheAPIServesTLSAndFollowsARenewal(t *testing.T) {
	t.Parallel()
	first, second := newTestCertificate(t), newTestCertificate(t)
	cfg := configWithTLS(t, first)
	var address string
	cfg.Listening = func(api string) { address = api }

	live, err := newLiveSettings(cfg)
	if err != nil {
		t.Fatal(err)
	}
	servers, err := newProcess(*cfg, live, &Identity{}).listen(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = servers.stop(context.Background()) })
	serves := func(when string, want testCertificate) {
		t.Helper()
		live.Reload()
		if err := want.askNodeTrusting(t, "https://"+address); err != nil {
			t.Errorf("%s: %v", when, err)
		}
	}

	serves("at first", first)
	writePEM(t, cfg.API.TLSCert, second.chain)
	serves("between the writes of a renewal", first)
	writePEM(t, cfg.API.TLSKey, second.key)
	serves("after the renewal", second)

	if err := second.askNodeTrusting(t, "http://"+address); err == nil {
		t.Error("the API answers plain HTTP")
	}
}

func TestANodeDoesNotStartWithoutAValidCertificateAndKey(t *testing.T) {
	t.Parallel()
	for want, spoil := range map[string]func(*APISettings){
		"set both":                  func(s *APISettings) { s.TLSKey = "" },
		"--api-tls-cert: ":          func(s *APISettings) { s.TLSCert += ".missing" },
		"a certificate and its key": func(s *APISettings) { writePEM(t, s.TLSKey, newTestCertificate(t).key) },
	} {
		cfg := configWithTLS(t, newTestCertificate(t))
		spoil(&cfg.API)

		ctx, cancel := context.WithCancel(t.Context())
		cfg.Listening = func(string) { cancel() }
		if err := Run(ctx, *cfg); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
		cancel()
	}
}

// mountSecret replaces the files in dir as the kubelet does: they are links through ..data, which it renames.
func mountSecret(t *testing.T, dir string, c testCertificate) {
	t.Helper()
	version := t.TempDir()
	writePEM(t, filepath.Join(version, "tls.crt"), c.chain)
	writePEM(t, filepath.Join(version, "tls.key"), c.key)

	link := func(name, target string) {
		next := filepath.Join(dir, "..next")
		if err := os.Symlink(target, next); err != nil {
			t.Fatal(err)
		}
		if err := os.Rename(next, filepath.Join(dir, name)); err != nil {
			t.Fatal(err)
		}
	}
	link("..data", version)
	link("tls.crt", "..data/tls.crt")
	link("tls.key", "..data/tls.key")
}

// certificateExpiry returns the value of the metric, and whether it exists.
func certificateExpiry(t *testing.T, m *metrics.Metrics) (seconds int64, exists bool) {
	t.Helper()
	families, err := m.Registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range families {
		if f.GetName() == "posnet_http_certificate_expiry_timestamp_seconds" {
			return int64(f.GetMetric()[0].GetGauge().GetValue()), true
		}
	}
	return 0, false
}

func TestTheAPIFollowsAMountedSecretAndTheLiveSettingForPlainHTTP(t *testing.T) {
	t.Parallel()
	first, second := newTestCertificate(t), newTestCertificate(t)
	cfg := configWithTLS(t, first)
	cfg.API.PlainHTTP = "local"
	cfg.LiveDir = t.TempDir()
	mounted := filepath.Dir(cfg.API.TLSCert)
	mountSecret(t, mounted, first)
	var address string
	cfg.Listening = func(api string) { address = api }

	live, err := newLiveSettings(cfg)
	if err != nil {
		t.Fatal(err)
	}
	p := newProcess(*cfg, live, &Identity{})
	if _, exists := certificateExpiry(t, p.metrics); exists {
		t.Error("a node exports an expiry before it serves a certificate")
	}
	servers, err := p.listen(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = servers.stop(context.Background()) })

	mountSecret(t, mounted, second)
	live.Reload()
	if err := second.askNodeTrusting(t, "https://"+address); err != nil {
		t.Errorf("after the renewal: %v", err)
	}
	if got, _ := certificateExpiry(t, p.metrics); got != second.leaf.NotAfter.Unix() {
		t.Errorf("the expiry is %d, want %d", got, second.leaf.NotAfter.Unix())
	}

	for _, step := range []struct {
		setting string
		served  bool
	}{{"none\n", false}, {"yes", false}, {"all", true}} {
		writePEM(t, filepath.Join(cfg.LiveDir, "plain-http"), []byte(step.setting))
		live.Reload()
		if err := second.askNodeTrusting(t, "http://"+address); (err == nil) != step.served {
			t.Errorf("with %q, a plain request gets the error %v", step.setting, err)
		}
	}
}
