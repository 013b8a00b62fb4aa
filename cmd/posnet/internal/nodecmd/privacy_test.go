package nodecmd

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/hack/testing/require"

	"github.com/posnet/posnet/node"
)

func TestAnInvitationMakesANodePrivateUnlessTheFlagIsGiven(t *testing.T) {
	t.Parallel()
	const open = "../genesis/testdata/0.3.0/invitation.yaml"
	const private = "../genesis/testdata/0.4.0/private-invitation.yaml"

	for _, c := range []struct {
		args            []string
		private, forget bool
	}{
		{args: []string{"--invitation", open}},
		{args: []string{"--invitation", open, "--private-chain"}, private: true},
		{args: []string{"--invitation", private}, private: true},
		{args: []string{"--genesis", private}, private: true},
		{args: []string{"--invitation", private, "--private-chain=false"}, forget: true},
	} {
		cmd, cfg, s := new(cobra.Command), node.DefaultConfig(), Settings{Log: io.Discard}
		s.AddFlags(cmd.Flags(), &cfg)
		if err := cmd.ParseFlags(append(c.args, "--data-dir", t.TempDir())); err != nil {
			t.Fatal(err)
		}
		if err := s.apply(cmd, &cfg); err != nil {
			t.Fatal(err)
		}
		if cfg.PrivateChain != c.private || cfg.ForgetPrivacy != c.forget {
			t.Errorf("%s: private is %t, and forget %t", strings.Join(c.args, " "), cfg.PrivateChain, cfg.ForgetPrivacy)
		}
	}
}

func TestAPrivateGenesisInTheDataDirectoryMakesANodePrivate(t *testing.T) {
	t.Parallel()
	cmd, cfg, s := new(cobra.Command), node.DefaultConfig(), Settings{Log: io.Discard}
	s.AddFlags(cmd.Flags(), &cfg)
	cfg.DataDir = t.TempDir()
	g, _, err := cfg.ReadGenesis("../genesis/testdata/0.3.0/invitation.yaml")
	require.NoError(t, err)
	g.Private = true
	file, err := g.MarshalNewFile()
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(filepath.Join(cfg.DataDir, "genesis.json"), file, 0o600))

	require.NoError(t, s.apply(cmd, &cfg))
	if !cfg.PrivateChain {
		t.Error("the node is open")
	}
}
