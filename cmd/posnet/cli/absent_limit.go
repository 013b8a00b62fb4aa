package cli

import (
	"fmt"

	"github.com/posnet/posnet/node/chain"
)

// LowAbsentLimit describes the risk of an absentLimit below the default, or returns "" for any other. With 0, the chain
// removes no validator.
func LowAbsentLimit(p *chain.Params) string {
	limit := p.Staking.AbsentLimit
	if limit == 0 || limit >= chain.DefaultAbsentLimit {
		return ""
	}
	return fmt.Sprintf("absentLimit is %d, so a reboot can remove a validator from the set of a busy chain", limit)
}

// RaiseAbsentLimit is the command that decides on the default absentLimit, or votes for it, with further flags.
func RaiseAbsentLimit(flags ...string) []string {
	change := fmt.Sprintf("absentLimit=%d", chain.DefaultAbsentLimit)
	return append([]string{"posnet", "tx", "decide", change, "--wait"}, flags...)
}
