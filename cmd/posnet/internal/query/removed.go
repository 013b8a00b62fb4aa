package query

import (
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

// removedTimeout limits the search for removed validators. Unlike the status, it reads the node's disk, which may hang.
const removedTimeout = 3 * time.Second

// findRemoved lists the validators that the chain has removed as absent, and would let in again. It lists none if the
// node does not tell, since the status is useful without them.
func findRemoved(ctx context.Context, c *client.Client) []api.Validator {
	ctx, cancel := context.WithTimeout(ctx, removedTimeout)
	defer cancel()
	c = c.TryingOnce()

	all, err := c.Validators(ctx, 0)
	if err != nil {
		return nil
	}
	// The missed turns are not compared with absentLimit: a decision may have raised that since.
	removed := slices.DeleteFunc(all.Validators, func(v api.Validator) bool {
		return v.Member || v.Missed == 0 || v.Barred || v.Jailed
	})
	if len(removed) == 0 {
		return nil
	}

	rules, err := c.Rules(ctx)
	if err != nil {
		return nil
	}
	return slices.DeleteFunc(removed, func(v api.Validator) bool { return uint64(v.Bonded) < rules.Params.Staking.MinStake })
}

// showRemoved names the removed validators, whose stake the other rows do not count.
func showRemoved(w io.Writer, s *api.Status, removed []api.Validator) {
	var lines []string
	for _, v := range removed {
		name := v.Address.String()
		if v.Owner != "" {
			name += " of " + v.Owner
		}
		lines = append(lines, fmt.Sprintf("%s, with %s: it missed %s", name, cli.POS(v.Bonded), cli.Plural(int(v.Missed), "turn")))
	}

	hasQuorum := uint64(s.OnlineStake) > chain.MulDiv(uint64(s.TotalStake), 2, 3)
	if len(removed) > 0 && (!hasQuorum || hasWarning(s, api.WarningChainHalted)) {
		lines = append(lines, "no validator can enter while the chain is halted: start the members of the set that are offline")
	}
	cli.Rows(w, "removed", lines...)
}
