package nodecmd

import (
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/hack/testing/clitest"
)

func TestVariablesThatKubernetesMakesOfServicesAreNoSettings(t *testing.T) {
	t.Parallel()
	env := map[string]string{ // beside the Services posnet-api, posnet-node and posnet-private
		"POSNET_API_PORT": "tcp://10.96.0.7:8050", "POSNET_NODE_PORT": "udp://10.96.0.8:8010", "POSNET_PRIVATE_PORT": "tcp://[fd00::7]:9464",
		"POSNET_API_SERVICE_HOST": "10.96.0.7", "POSNET_API_PORT_8050_TCP_PORT": "8050",
	}
	lookup := func(name string) (string, bool) { v, ok := env[name]; return v, ok }
	cmd := NewCommand()
	if _, err := fillFlags(cmd.Flags(), "", lookup); err != nil {
		t.Fatal(err)
	}
	cmd.Flags().Visit(func(f *pflag.Flag) { t.Errorf("--%s is set to %s", f.Name, f.Value) })
}

func TestFlagWinsOverEnvironmentOverFileOverDefault(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "node.yaml")
	write := func(text string) {
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	env := map[string]string{"POSNET_API_PORT": "2", "POSNET_NODE_PORT": "2"}
	lookup := func(name string) (string, bool) { v, ok := env[name]; return v, ok }
	write("api-port: 3\nnode-port: 3\nprivate-port: 3\npeers: [a:1, b:2]\nawait-genesis: true\n")
	cmd := NewCommand()
	if err := cmd.ParseFlags([]string{"--api-port=1"}); err != nil {
		t.Fatal(err)
	}
	if _, err := fillFlags(cmd.Flags(), file, lookup); err != nil {
		t.Fatal(err)
	}
	for flag, want := range map[string]string{
		"api-port": "1", "node-port": "2", "private-port": "3", "ip": "0.0.0.0", "peers": "[a:1,b:2]", "await-genesis": "true",
	} {
		if got := cmd.Flags().Lookup(flag).Value.String(); got != want {
			t.Errorf("--%s is %s, want %s", flag, got, want)
		}
	}
	for name, c := range map[string]struct{ text, env, says string }{
		"an unknown key":          {"api-prot: 3", "", `node.yaml, line 1: unknown setting "api-prot"`},
		"a wrong value":           {"api-port: many", "", "node.yaml, line 1, setting api-port"},
		"a wrong variable":        {"", "many", "environment variable POSNET_API_PORT"},
		"something else than map": {"- a\n- b", "", "node.yaml, line 1: write one setting a line"},
	} {
		write(c.text)
		cmd := NewCommand()
		_, err := fillFlags(cmd.Flags(), file, func(name string) (string, bool) {
			return c.env, c.env != "" && name == "POSNET_API_PORT"
		})
		if err == nil || !strings.Contains(err.Error(), c.says) {
			t.Errorf("%s: %v, want %q", name, err, c.says)
		}
	}
}

func TestAVariableNamesTheSettingsFile(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "node.yaml")
	if err := os.WriteFile(file, []byte("api-token-file: tokens\n"), 0o600); err != nil {
		t.Fatal(err)
	}

	for name, c := range map[string]struct{ flag, variable, tokens, says string }{
		"the file is read":          {variable: file, tokens: "tokens"},
		"the flag wins":             {flag: file, variable: "missing.yaml", tokens: "tokens"},
		"an empty variable refuses": {says: "environment variable POSNET_CONFIG"},
	} {
		flags := NewCommand().Flags()
		_, err := fillFlags(flags, c.flag, func(name string) (string, bool) { return c.variable, name == "POSNET_CONFIG" })
		if (err != nil) != (c.says != "") || !strings.Contains(fmt.Sprint(err), c.says) {
			t.Errorf("%s: %v, want %q", name, err, c.says)
		}
		if got := flags.Lookup("api-token-file").Value.String(); got != c.tokens {
			t.Errorf("%s: --api-token-file is %q, want %q", name, got, c.tokens)
		}
	}
}

func TestASettingCountsByWhateverNameItPasses(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "node.yaml")
	for text, want := range map[string]string{
		"data_dir: n0":                          "data-dir n0",
		"data-dir: n0":                          "data-dir n0",
		"\ufeffdata-dir: n0\r\napi-port: 1\r\n": "data-dir n0",
		"data-dir:\u00a0n0\u00a0\n":             "data-dir n0",
		"data_dir: n1\ndata-dir: n0":            "data-dir n0, line 2 sets data-dir again",
		"data-dir: n1\ndata-dir: n0":            "data-dir n0, line 2 sets data-dir again",
		"trust_height: 9007199254740993":        "trust-height 9007199254740993",
		"api-port: 8050.0":                      "api-port 8050",
		"await-genesis: yes":                    "await-genesis true",
		"peers: [a:1,\u00a0b:2]":                "peers [a:1,b:2]",
		"peers:\n- a:1\n- b:2\n":                "peers [a:1,b:2]",
		"# nothing yet\n":                       "data-dir posnet-data",
		"genesis: ~/genesis.json":               "genesis " + filepath.Join(os.Getenv("HOME"), "genesis.json"),
		"genesis: ~other/genesis.json":          "genesis ~other/genesis.json",
	} {
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		cmd := cli.Complete(NewCommand())
		duplicates, err := fillFlags(cmd.Flags(), file, func(string) (string, bool) { return "", false })
		value, duplicate, _ := strings.Cut(want, ", ")
		name, value, _ := strings.Cut(value, " ")
		if got := cmd.Flags().Lookup(name).Value.String(); err != nil || got != value || !strings.Contains(strings.Join(duplicates, ""), duplicate) || (duplicate == "") != (duplicates == nil) {
			t.Errorf("%q: --%s is %q with duplicates %q (%v), want %q", text, name, got, duplicates, err, want)
		}
	}
}

func TestOriginalFlagSpellingsAreUnderstood(t *testing.T) {
	t.Parallel()
	clitest.Refused(t, cli.Complete(NewCommand()), "api-port", "--ip", "127.0.0.1", "--node_port", "8010", "--api_port", "99999", "--data_dir", t.TempDir(), "--log_format", "json")
}

func TestANodeWithoutGenesisOrWithABadConfigurationSaysSoInOneLine(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	common := []string{"--data-dir", dir, "--ip", "127.0.0.1", "--api-port", "0", "--node-port", "0", "--private-port", "-1", "--log-level", "error"}
	clitest.Refused(t, NewCommand(), "give one with --genesis", common...)
	bad := filepath.Join(dir, "bad.json")
	if err := os.WriteFile(bad, []byte("{"), 0o600); err != nil {
		t.Fatal(err)
	}
	clitest.Refused(t, NewCommand(), "bad.json", append(common, "--genesis", bad)...)
	clitest.Refused(t, NewCommand(), filepath.Join(dir, "…"), append(common, "--config", filepath.Join(dir, "nowhere.yaml"))...)
	clitest.Refused(t, NewCommand(), "log level", append(common, "--log-level", "loud")...)
}

func TestAPodTellsItsAddressUnlessItIsNone(t *testing.T) {
	t.Parallel()
	log := slog.New(slog.DiscardHandler)
	for value, want := range map[string]string{"": "[]", "10.0.0.7": "[10.0.0.7]", "fd00::7": "[fd00::7]", "a-name": "[]"} {
		if got := fmt.Sprint(podAddress(value, log)); got != want {
			t.Errorf("POD_IP=%q: %s, want %s", value, got, want)
		}
	}
}

func TestAnEmptyNameOfTheSettingsFileIsRefused(t *testing.T) {
	t.Parallel()
	err := NewCommand().ParseFlags([]string{"--config", ""})
	if err == nil || !strings.Contains(err.Error(), "it is empty") {
		t.Errorf("got %v, want an error about the empty value", err)
	}
}
