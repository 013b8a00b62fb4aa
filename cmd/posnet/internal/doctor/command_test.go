//go:build !race || full

package doctor

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/nodecmd"
	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/node"
)

func TestTheDoctorTakesTheSettingsOfANode(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "node.yaml")
	if err := os.WriteFile(file, []byte("timeout: 5s\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	clitest.Refused(t, NewCommand(), `unknown setting "timeout"`, "--config", file) // as a node refuses it
	clitest.Refused(t, cli.Complete(NewCommand()), "api-port", "--api_port", "99999")
	nodecmd.NewCommand().Flags().VisitAll(func(f *pflag.Flag) {
		if NewCommand().Flags().Lookup(f.Name) == nil {
			t.Errorf("posnet doctor does not know --%s", f.Name)
		}
	})
}

func TestTheDoctorKnowsTheFlagsOfTheFirstProcess(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ process, want string }{
		"the node of a container": {"/usr/local/bin/posnet node --api-port=1 --data-dir theirs --peers a:1 --peers b:2", "1 ours [a:1,b:2]"},
		"another program":         {"/sbin/init node --api-port=1", "8050 ours []"},
		"another command":         {"posnet devnet --api-port=1", "8050 ours []"},
		"no arguments":            {"posnet", "8050 ours []"},
	} {
		file := filepath.Join(t.TempDir(), "cmdline")
		if err := os.WriteFile(file, []byte(strings.ReplaceAll(c.process, " ", "\x00")+"\x00"), 0o600); err != nil {
			t.Fatal(err)
		}
		cfg, s, flags := node.DefaultConfig(), nodecmd.Settings{}, pflag.NewFlagSet("", pflag.ContinueOnError)
		s.AddFlags(flags, &cfg)
		if err := flags.Parse([]string{"--data-dir", "ours"}); err != nil {
			t.Fatal(err)
		}
		if err := takeFlags(flags, file); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		if got := fmt.Sprintf("%d %s [%s]", cfg.APIPort, cfg.DataDir, strings.Join(cfg.Peers, ",")); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
	if err := takeFlags(pflag.NewFlagSet("", pflag.ContinueOnError), filepath.Join(t.TempDir(), "none")); err != nil {
		t.Errorf("on a machine without /proc: %v", err)
	}
}
