package archivecmd

import (
	"fmt"
	"io"
	"path/filepath"
	"strconv"

	"github.com/posnet/posnet/internal/archive/replay"
	"github.com/posnet/posnet/internal/restorerules"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// isToContinue reports whether a restore is meant to bring the chain back, and not a past period or lost blocks to read.
func isToContinue(cfg *replay.Config, result *replay.Result) bool {
	isPeriod := !cfg.Until.IsZero() || !cfg.Since.Time.IsZero() && !cfg.Before.Time.IsZero()
	return !isPeriod && result.Abandoned == nil
}

// nextCommands start the restored node, and plan its recovery.
func (o *restoreOptions) nextCommands(url string, result *replay.Result) []string {
	dir := terminal.Path(o.node.DataDir)
	start := []string{"posnet", "node", "--data-dir", dir}
	if o.node.KeyFile != "" {
		start = append(start, "--key-file", terminal.Path(o.node.KeyFile))
	}
	if o.recoveryFile != "" {
		start = append(start, "--recovery", terminal.Path(o.recoveryFile))
	}

	skip := restorerules.Skip(result.Height, result.Height+result.LeftOut, false) // no height may be used twice
	plan := []string{"posnet", "recovery", "plan", "--accept-loss", "--replace-all", dir, "--archive", terminal.Path(url)}
	plan = append(plan, "--skip", strconv.FormatUint(skip, 10))
	if result.Private {
		plan = append(plan, "--api-token-file", terminal.Path(filepath.Join(o.node.DataDir, "api-tokens")))
	}
	return []string{terminal.Command(start...), terminal.Command(plan...)}
}

// showNext writes nothing without commands.
func showNext(w io.Writer, commands []string) {
	if len(commands) == 0 {
		return
	}

	fmt.Fprint(w, `
If this is a rehearsal, sign no payment here: both chains have one genesis, so it is also valid on the real chain.

If the validators are lost, the chain needs a recovery before it pays. Make sure that they can never start again.
Then start the node where no client reaches it, and plan the recovery in a second terminal. That prints the last step.

`)
	for _, command := range commands {
		fmt.Fprintln(w, "  "+command)
	}
	fmt.Fprintln(w, "\n"+restorerules.SkipAdvice+".")
}
