package nodecmd

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/hack/testing/hostile"
	"github.com/posnet/posnet/node"
)

// configuration is a command line, a variable as NAME=VALUE, and the text of a settings file.
type configuration struct{ flag, variable, file string }

func (c configuration) load(t *testing.T) (*pflag.FlagSet, error) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "node.yaml")
	if err := os.WriteFile(path, []byte(c.file), 0o600); err != nil {
		t.Fatal(err)
	}

	cmd := cli.Complete(NewCommand())
	if err := cmd.ParseFlags(strings.Fields(c.flag)); err != nil {
		return nil, err
	}
	_, err := fillFlags(cmd.Flags(), path, c.getenv)
	return cmd.Flags(), err
}

func (c configuration) getenv(name string) (string, bool) {
	if value, isSet := strings.CutPrefix(c.variable, name+"="); isSet {
		return value, true
	}
	return "", false
}

func TestASettingHasTheValueThatWasMeant(t *testing.T) {
	t.Parallel()
	for c, want := range map[configuration]string{
		{file: "keep-blocks: 0100"}:                     "keep-blocks=100",
		{file: "keep-blocks: '0100'"}:                   "keep-blocks=100",
		{variable: "POSNET_KEEP_BLOCKS=0100"}:           "keep-blocks=100",
		{flag: "--keep-blocks 0100"}:                    "keep-blocks=100",
		{file: "owner: 1e3"}:                            "owner=1e3",
		{file: "data-dir: 2026.0"}:                      "data-dir=2026.0",
		{file: "api-burst: 2e+06"}:                      "api-burst=2000000",
		{file: "api-rate: 0.125"}:                       "api-rate=0.125",
		{file: "disk-size: 1e9"}:                        "disk-size=1000000000",
		{file: "---\nowner: acme\n---\n# nothing more"}: "owner=acme",
		{file: "---\n---\nowner: acme"}:                 "owner=acme",

		{flag: "--genesis= --key-file= --disk-size= --invitation="}:   "genesis=",
		{variable: "POSNET_DEBUG_ADDRESS=", file: "debug-address: a"}: "debug-address=",
		{variable: "POSNET_PEERS="}:                                   "peers=[]",
		{file: "faucet-key-file: ''"}:                                 "faucet-key-file=",
	} {
		flags, err := c.load(t)
		if err != nil {
			t.Errorf("%q: %v", c, err)
			continue
		}
		name, value, _ := strings.Cut(want, "=")
		if got := flags.Lookup(name).Value.String(); got != value {
			t.Errorf("%q: --%s is %q, want %q", c, name, got, value)
		}
	}
}

func TestASettingThatIsAmbiguousOrLiftsAProtectionIsRefused(t *testing.T) {
	t.Parallel()
	for c, says := range map[configuration]string{
		{file: "keep-blocks: 100.000"}:                  "line 1, setting keep-blocks: the point in 100.000",
		{file: "api-port: " + strings.Repeat("1", 200)}: `1…" is too large a number`,
		{file: "disk-size: 500.000"}:                    "write 500000 or 500",
		{variable: "POSNET_API_RATE=2.500"}:             "write 2500 or 2.5",
		{file: "log-level: info\n---\nowner: acme"}:     "line 3: a second YAML document",
		{file: "log-level: info\n---\n[: acme"}:         "write one setting a line",

		{flag: "--api-token-file=", file: "api-token-file: a"}:                   "it is empty: give a value",
		{file: "api-token-file:"}:                                                "a value belongs here",
		{variable: "POSNET_DISK_SIZE=", file: "disk-size: 5Gi"}:                  "POSNET_DISK_SIZE is empty, and would override",
		{flag: "--genesis=", variable: "POSNET_GENESIS=genesis.json"}:            "--genesis is empty, and would override",
		{flag: "--key-file=", variable: "POSNET_KEY_FILE=", file: "key-file: a"}: "line 1, setting key-file",
	} {
		if _, err := c.load(t); err == nil || !strings.Contains(err.Error(), says) {
			t.Errorf("%q: %v, want %q", c, err, says)
		}
	}
}

func TestANodeKnowsWhetherOnlyTheVariableNamesItsKey(t *testing.T) {
	t.Parallel()
	for c, want := range map[configuration]bool{
		{variable: "POSNET_KEY_FILE=a"}:                        true,
		{variable: "POSNET_KEY_FILE=a", file: "key-file: b"}:   true,
		{variable: "POSNET_KEY_FILE=a", file: "key-file: ./a"}: false,
		{variable: "POSNET_KEY_FILE=a", flag: "--key-file=b"}:  false,
		{variable: "POSNET_KEY_FILE=data/account.pem"}:         false,
		{variable: "POSNET_KEY_FILE="}:                         false,
		{file: "key-file: a"}:                                  false,
	} {
		flags, err := c.load(t)
		if err != nil {
			t.Errorf("%q: %v", c, err)
			continue
		}
		cfg := &node.Config{DataDir: "data", KeyFile: flags.Lookup(keyFileFlag).Value.String()}
		if got := keyIsOnlyInEnvironment(flags, cfg); got != want {
			t.Errorf("%q: got %t, want %t", c, got, want)
		}
	}
}

func TestASettingsFileTakesLinearMemory(t *testing.T) { // measures memory: not in parallel
	for name, c := range map[string]struct {
		file    string
		perByte int
	}{
		"aliases of a long list": {"peers: &a [" + strings.Repeat("seed,", 2000) + "]\n" + strings.Repeat("peers: *a\n", 2000), 300},
		"many values":            {"peers: [" + strings.Repeat("a,", 200_000) + "]", 20},
		"above the limit":        {strings.Repeat("#", 4*maxSettings), 3},
	} {
		limit := uint64(c.perByte * len(c.file))
		if used := hostile.Allocated(t, func() { _, _ = configuration{file: c.file}.load(t) }, limit); used > limit {
			t.Errorf("%s: %d bytes take %d, want at most %d", name, len(c.file), used, limit)
		}
	}
}
