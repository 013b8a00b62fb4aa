//go:build unix

package nodecmd

import (
	"fmt"
	"io"
	"os"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/node"
)

// pipeOf is the path that a shell gives for <(COMMAND).
func pipeOf(t *testing.T, text string) string {
	t.Helper()
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { r.Close() })
	defer w.Close()

	if _, err := w.WriteString(text); err != nil {
		t.Fatal(err)
	}
	return fmt.Sprintf("/dev/fd/%d", r.Fd())
}

func TestTheFilesOfANodeMayBePipes(t *testing.T) {
	t.Parallel()
	file, err := os.ReadFile("../genesis/testdata/0.3.0/invitation.yaml")
	if err != nil {
		t.Fatal(err)
	}

	for _, genesisFlags := range [][]string{{"--invitation"}, {"--invitation", "--genesis"}} {
		cmd, cfg, s := new(cobra.Command), node.DefaultConfig(), Settings{Log: io.Discard}
		s.AddFlags(cmd.Flags(), &cfg)
		args := []string{
			"--data-dir", t.TempDir(),
			"--config", pipeOf(t, "owner: acme"),
			"--ceremony-secret-file", pipeOf(t, strings.Repeat("A", 32)),
		}
		for _, flag := range genesisFlags {
			args = append(args, flag, pipeOf(t, string(file)))
		}
		if err := cmd.ParseFlags(args); err != nil {
			t.Fatal(err)
		}

		if _, err := fillFlags(cmd.Flags(), s.config, func(string) (string, bool) { return "", false }); err != nil {
			t.Fatal(err)
		}
		if err := s.apply(cmd, &cfg); err != nil {
			t.Fatal(err)
		}
		if cfg.Owner != "acme" || len(cfg.CeremonySecret) == 0 {
			t.Errorf("the owner is %q, and the secret has %d bytes", cfg.Owner, len(cfg.CeremonySecret))
		}

		for run := range 2 {
			if g, _, err := cfg.FindGenesis(); g == nil || err != nil {
				t.Errorf("with %v, run %d finds no genesis: %v", genesisFlags, run, err)
			}
		}
	}
}
