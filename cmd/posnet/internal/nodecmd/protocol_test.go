package nodecmd

import (
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/invitation"
)

func TestAnInvitationAsksForVersion3BesideAGenesisThatDoesNot(t *testing.T) {
	t.Parallel()
	const invited = "../genesis/testdata/protocol-3/trade.yaml"
	g, _, _, err := invitation.ReadGenesis(invited)
	require.NoError(t, err)
	served, err := g.MarshalFile()
	require.NoError(t, err)
	plain := filepath.Join(t.TempDir(), "genesis.json")
	require.NoError(t, os.WriteFile(plain, served, 0o600))

	cmd, cfg, s := new(cobra.Command), node.DefaultConfig(), Settings{Log: io.Discard}
	s.AddFlags(cmd.Flags(), &cfg)
	require.NoError(t, cmd.ParseFlags([]string{"--genesis", plain, "--invitation", invited, "--data-dir", t.TempDir()}))
	require.NoError(t, s.apply(cmd, &cfg))

	used, _, err := cfg.FindGenesis()
	require.NoError(t, err)
	if used.Protocol != chain.Version3 {
		t.Errorf("the node reads the protocol %d", used.Protocol)
	}
}
