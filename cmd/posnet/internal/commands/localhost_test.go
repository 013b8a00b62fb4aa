package commands_test

import (
	"testing"

	"github.com/posnet/posnet/cmd/posnet/internal/commands"
	"github.com/posnet/posnet/hack/testing/require"
)

func TestAnAddressToListenOnMayBeLocalhost(t *testing.T) {
	t.Parallel()
	for _, c := range [][2]string{{"node", "ip"}, {"node", "private-ip"}, {"doctor", "ip"}, {"devnet", "ip"}} {
		cmd, _, err := commands.New().Find(c[:1])
		require.NoError(t, err)
		require.NoError(t, cmd.ParseFlags([]string{"--" + c[1] + "=localhost"}))
		if got := cmd.Flag(c[1]).Value.String(); got != "127.0.0.1" {
			t.Errorf("%s --%s is %s", c[0], c[1], got)
		}
	}
}
