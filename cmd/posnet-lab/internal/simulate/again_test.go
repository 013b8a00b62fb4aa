//go:build !race || full

package simulate

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/node/sim"
	"github.com/posnet/posnet/node/sim/faults"
)

// What is printed for a world, however it was changed since it was drawn, makes the same world again.
func TestTheCommandToSeeAWorldAgainShowsTheSameWorld(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(*sim.Config){
		"as it was drawn":   func(*sim.Config) {},
		"without faults":    func(c *sim.Config) { c.Faults = nil },
		"with one fault":    func(c *sim.Config) { c.Faults = c.Faults[:min(1, len(c.Faults))] },
		"shorter":           func(c *sim.Config) { c.Heights, c.FaultTime, c.FaultLeast = 3, 20_000, 2000 },
		"smaller, no loads": func(c *sim.Config) { c.Nodes, c.Weights, c.Followers, c.TxEvery = 4, nil, 1, 0 },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p, err := faults.FindProfile("chaos")
			if err != nil {
				t.Fatal(err)
			}
			cfg := p.Scenario(11)
			cfg.Heights = min(cfg.Heights, 8)
			change(&cfg)
			want, err := sim.Run(cfg)
			if err != nil {
				t.Fatal(err)
			}
			args := strings.Fields(strings.TrimSuffix(faults.Again(cfg), " -v"))[1:]
			var got sim.Result
			if err := json.Unmarshal([]byte(clitest.Must(t, NewCommand(), append(args[1:], "--output", "json")...)), &got); err != nil {
				t.Fatal(err)
			}
			if got.TraceHash != want.TraceHash {
				t.Errorf("posnet %s shows another world: %s, not %s", strings.Join(args, " "), got.TraceHash, want.TraceHash)
			}
		})
	}
}
