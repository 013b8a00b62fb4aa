package nodecmd

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/pflag"
)

// FuzzSettings reads a settings file into the flags of a command, as a person
// wrote it, or as an attacker who may write ConfigMaps did.
func FuzzSettings(f *testing.F) {
	for _, s := range []string{
		"data-dir: /var/lib/posnet\nlog-level: debug\n", "peers: [a, b]\n", "port: 8050", "port: 1e300", "port: .nan", "x: {y: 1}", "a: &a [*a, *a]", "null", "- 1",
		"a: &a [1,1,1,1]\nb: &b [*a,*a,*a,*a]\nc: &c [*b,*b,*b,*b]\npeers: *c", "\xff", "{", "port: \"8050\"", "? [a]: b",
	} {
		f.Add([]byte(s))
	}
	path := filepath.Join(f.TempDir(), "settings.yaml")
	f.Fuzz(func(t *testing.T, in []byte) {
		if err := os.WriteFile(path, in, 0o600); err != nil {
			t.Fatal(err)
		}
		flags := pflag.NewFlagSet("posnet", pflag.ContinueOnError)
		flags.String("data-dir", "", "")
		flags.String("log-level", "info", "")
		flags.StringSlice("peers", nil, "")
		port := flags.Uint16("port", 1, "")
		settings, _, err := readSettings(flags, path)
		if _, failed := fillFlags(flags, path, func(string) (string, bool) { return "", false }); err != nil || failed != nil {
			return
		}
		if given, there := settings[flags.Lookup("port")]; there != flags.Changed("port") || there && *port == 1 && strings.Trim(given.value, "0+xXbBoO_") != "1" {
			t.Fatalf("port is %q in the file and %d as a flag", given.value, *port)
		}
	})
}

// FuzzPodName reads the number of a node from the name of its pod.
func FuzzPodName(f *testing.F) {
	for _, s := range []string{"posnet-validator-3", "posnet-", "-1", ""} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, in string) {
		if n, err := podOrdinal(in); err == nil && n > 1<<32 {
			t.Fatalf("%q is ordinal %d", in, n)
		}
	})
}
