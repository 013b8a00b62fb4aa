package node

import (
	"os"
	"strings"
	"testing"
)

func TestTheFileOfNamesMustBeReadableTwice(t *testing.T) {
	t.Parallel()
	cfg := DefaultConfig()
	cfg.AccountNamesFile = os.DevNull
	if err := cfg.Check(); err == nil || !strings.Contains(err.Error(), "regular file") {
		t.Errorf("got %v, want an error that asks for a regular file", err)
	}
}

func TestAGuestOfTheFlagMustBeAPeerID(t *testing.T) {
	t.Parallel()
	cfg := DefaultConfig()
	cfg.Guests = []string{"pos1abc"}
	if err := cfg.Check(); err == nil || !strings.Contains(err.Error(), `--guests: "pos1abc" is not a peer id`) {
		t.Errorf("the error is %v", err)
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

func TestSizesAreReadAsKubernetesWritesThem(t *testing.T) {
	t.Parallel()
	for value, want := range map[string]uint64{"0": 0, "123": 123, "2Ki": 2048, "512Mi": 512 << 20, "10Gi": 10 << 30, "3Ti": 3 << 40} {
		if got, err := ParseSize(value); err != nil || got != want {
			t.Errorf("%s is %d (%v), want %d", value, got, err, want)
		}
	}
	for _, value := range []string{"", "Gi", "1.5Gi", "10G", "-1", "10 Gi", "99999999999Gi", "99999999999999999999"} {
		if got, err := ParseSize(value); err == nil || !strings.Contains(err.Error(), "Gi") {
			t.Errorf("%q is taken for %d (%v)", value, got, err)
		}
	}
}
