package genesis_test

import (
	"bytes"
	"io"
	"strings"
	"testing"

	"github.com/posnet/posnet/cmd/posnet/internal/genesis"
	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/node/chain"
)

func TestInviteWarnsOfThePortForPeersInTheAddressOfAnAPI(t *testing.T) {
	t.Parallel()
	const id = "12D3KooWD3eckifWpRn9wQpMG9R9hX3sD158z7EqHWmweQAJU5SA"
	_, node, _ := clitest.Served(t, func(*chain.Genesis) {})

	for peer, warns := range map[string]bool{
		"mixed.example:8010":                    true,
		"mixed.example:8050":                    false,
		"/dns/mixed.example/tcp/8010/p2p/" + id: false,
	} {
		var stderr bytes.Buffer
		cmd := genesis.NewInviteCommandWith(fakeResolver)
		cmd.SetOut(io.Discard)
		cmd.SetErr(&stderr)
		cmd.SetArgs([]string{"--node", node, "--peer", peer})
		if err := cmd.ExecuteContext(t.Context()); err != nil {
			t.Fatalf("%s: %v", peer, err)
		}

		if warned := strings.Contains(stderr.String(), peer+" has the default port for peers"); warned != warns {
			t.Errorf("%s: warned %t, want %t: %s", peer, warned, warns, &stderr)
		}
	}
}
