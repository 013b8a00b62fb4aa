package archivecmd

import (
	"fmt"
	"strconv"

	"github.com/posnet/posnet/node/archive/progress"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// nextStep returns the lines with which --once ends: what the archive has, and the command that proves it.
func (o *writeOptions) nextStep(s *progress.Status) []string {
	if s.Height == 0 {
		return []string{"The chain has no blocks yet. Run this command again when it has."}
	}

	verify := []string{"posnet", "archive", "verify", terminal.Path(s.URL), "--genesis-hash", s.GenesisHash.String()}
	if o.recoveryFile != "" {
		verify = append(verify, "--recovery", terminal.Path(o.recoveryFile))
	}
	verify = append(verify, "--min-height", strconv.FormatUint(s.Height, 10))

	var lines []string
	if s.Gap != nil {
		lines = append(lines, fmt.Sprintf("The archive lacks the blocks %d to %d, and no node has given them. "+
			"Run this command again with a --node that has them, or copy them from another archive.", s.Gap.First, s.Gap.Last))
		if s.FirstHeight == 0 {
			return lines
		}
		verify = append(verify, "--since", strconv.FormatUint(s.FirstHeight+1, 10))
	}

	how := "To prove that they can be restored:"
	if len(o.recipients) > 0 {
		how = "To prove that they can be restored, with your identity in backup.key:"
		verify = append(verify, "--identity", "backup.key")
	}
	return append(lines,
		fmt.Sprintf("The archive has the blocks %d to %d. %s", s.FirstHeight, s.Height, how),
		"  "+terminal.Command(verify...))
}
