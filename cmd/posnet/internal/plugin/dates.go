package plugin

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
)

// withAge formats a time, which is zero if it is unknown, and says how long ago it was.
func withAge(t time.Time) string {
	const day = 24 * time.Hour
	switch age := max(time.Since(t), 0); {
	case t.IsZero():
		return "an unknown time"
	case age >= 2*day:
		return fmt.Sprintf("%s, %d days ago", cli.Time(t), age/day)
	default:
		return fmt.Sprintf("%s, %s ago", cli.Time(t), age.Round(time.Second))
	}
}

// showDates says how old a restored network is, before its recovery is planned.
func (p *planner) showDates(cmd *cobra.Command) {
	if !p.state.isRestored() {
		return
	}
	var height uint64
	for _, r := range p.reports {
		height = max(height, r.Height)
	}
	var pods []string
	for _, v := range p.network.Status.Validators {
		pods = append(pods, v.Pod)
	}

	dates := p.cluster.forSaving(cmd).DatesOf(cmd.Context(), p.network.Metadata.Name, pods, height)
	if !dates.SavedAt.IsZero() {
		cmd.PrintErrln("the file was saved at " + withAge(dates.SavedAt))
	}
	cmd.PrintErrf("the last block, %d, was made at %s\n", height, withAge(dates.BlockTime))
}
