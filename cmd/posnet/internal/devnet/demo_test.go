package devnet

import (
	"os"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/chain"
)

// A chain that began with version 3 has no record of the demo's invoices, so it would pay one again.
func TestOnlyADemoThatBeganWithInvoicesSuggestsPayingTwice(t *testing.T) {
	t.Parallel()
	for version, want := range map[uint64]bool{chain.Version3: false, chain.Version4: true} {
		var out strings.Builder
		dir := t.TempDir()
		require.NoError(t, os.WriteFile(protocolFile(dir, version), nil, 0o600))
		d := &devnet{data: dir, dir: dir, nodes: 1, out: &out, scene: &scene{dir: dir}}

		d.printDemo(0)
		if got := strings.Contains(out.String(), d.scene.payTwiceCommand()); got != want {
			t.Errorf("version %d: suggests it %t, want %t:\n%s", version, got, want, &out)
		}
	}
}
