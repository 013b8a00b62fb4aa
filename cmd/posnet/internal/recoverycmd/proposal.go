package recoverycmd

import (
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/recovery"
)

// rehearsalFile is the default of --out in a rehearsal. Its record must never be taken for that of the real chain.
const rehearsalFile = "rehearsal.json"

// Proposal is a planned recovery that no node has adopted. A command writes it, shows it, says what comes next, and ends
// with [Proposal.Remind].
type Proposal struct {
	List   *recovery.List
	Stored *Comparison
	// File is where Write puts it.
	File string

	namesFile bool // the user has chosen File
	rehearsal bool
	adopts    bool
	warnings  []string // about the backup
}

// Write stores the file. Unless the user has named it, it takes another name than that of an earlier plan.
func (p *Proposal) Write(cmd *cobra.Command) error {
	text := p.List.MarshalFile()
	err := writeOnce(p.File, text)
	if errors.Is(err, errOtherContent) && !p.namesFile {
		earlier := p.File
		p.File = fmt.Sprintf("%s-%.8s.json", strings.TrimSuffix(earlier, ".json"), p.List.Fingerprint())
		cli.Warn(cmd, fmt.Sprintf("%s is not this plan, and stays as it is: use %s, or name a file with --out", earlier, p.File))
		err = writeOnce(p.File, text)
	}
	if err != nil {
		return err
	}
	return cli.Printf(cmd.ErrOrStderr(), "wrote %s; no node has changed", p.File)
}

// Show prints the record as [Show] does. Its JSON also has the stored blocks that are given up.
func (p *Proposal) Show(cmd *cobra.Command) error {
	s := describeFor(p.List, p.rehearsal)
	s.brief = p.adopts
	s.GivesUp = p.Stored.GivenUp
	return render(cmd, s)
}

// Remind prints the warnings about the backup. [PlanFlags.Plan] does so first, and a command again after the record has
// pushed them off the screen.
func (p *Proposal) Remind(cmd *cobra.Command) {
	for _, warning := range p.warnings {
		cli.Warn(cmd, warning)
	}
}
