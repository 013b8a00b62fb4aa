package node

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/telemetry"
)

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
func certificateExpiry(t *testing.T, m *telemetry.Metrics) (seconds int64, exists bool) {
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
	live.reload()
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
		live.reload()
		if err := second.askNodeTrusting(t, "http://"+address); (err == nil) != step.served {
			t.Errorf("with %q, a plain request gets the error %v", step.setting, err)
		}
	}
}

func TestTheFlagForPlainHTTPIsChecked(t *testing.T) {
	t.Parallel()
	for want, settings := range map[string]APISettings{
		"none, local or all":   {PlainHTTP: "true", TLSCert: "tls.crt", TLSKey: "tls.key"},
		"needs --api-tls-cert": {PlainHTTP: "local"},
	} {
		if err := settings.check(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
}
