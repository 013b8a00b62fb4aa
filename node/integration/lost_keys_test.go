package integration

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/node"
)

func TestAValidatorWhoseKeysWereLostFollowsAndSaysSo(t *testing.T) {
	t.Parallel()
	network := newTestNet(t, 4, nil)
	account := filepath.Join(network.dirs[3], "account.pem")
	network.dirs[3] = t.TempDir() // with keys that are not in the genesis
	network.tune = func(i int, cfg *node.Config) {
		if i == 3 {
			cfg.KeyFile = account
		}
	}
	for i := range network.nodes {
		network.start(i)
	}
	for nonce := uint64(1); nonce <= 3; nonce++ {
		network.transfer(0, nonce)
	}
	network.eventually("the one without keys follows and reports why", func() bool {
		var n struct {
			State    string
			Warnings []struct{ Reason, Message string }
		}
		network.get(3, "node", &n)
		if n.State == "Stopped" {
			t.Fatal("it takes the votes of the lost keys for those of a double")
		}
		for _, w := range n.Warnings {
			if w.Reason == "CannotSign" && strings.Contains(w.Message, "with other keys than this node has") {
				return network.height(3) >= 3
			}
		}
		return false
	})
}
