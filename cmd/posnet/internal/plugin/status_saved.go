package plugin

import (
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/internal/saved"
)

// lastSave says whether the saved file is current. It is nil while the ledger is lost or being restored, when that file
// must not be replaced.
func (c *cluster) lastSave(cmd *cobra.Command, n *network) *saved.LastSave {
	s := &n.Status.status
	isRehearsal := s.Restore != nil && s.Restore.Rehearsal
	switch {
	case isRehearsal || s.brokenChain() != "" || s.restoreStage() != "":
	case n.Metadata.Annotations[saved.MarkerAnnotation] != "":
		return c.forSaving(cmd).CheckLastSave(cmd.Context(), s.Name)
	case n.Spec.Backup != nil || s.lacksSave():
		return &saved.LastSave{}
	}
	return nil
}

// saveSteps has the command that saves the network, if that is due.
func (c *cluster) saveSteps(s *status) []string {
	if s.Saved != nil && (len(s.Saved.Changed) > 0 || s.lacksSave()) {
		return []string{c.saveCommand(s.Name)}
	}
	return nil
}

// lacksSave reports whether the operator warns that the treasury's key exists only in the namespace.
func (s *status) lacksSave() bool {
	return slices.Contains(strings.Split(s.Warning, ","), "TreasuryNotSaved")
}

func (c *cluster) saveCommand(name string) string {
	return c.hint("save", name, "--out", name+".age", "--identity", "backup.key")
}

func showLastSave(w io.Writer, last *saved.LastSave) {
	var lines []string
	switch {
	case len(last.Changed) > 0:
		lines = []string{"out of date: saved at " + withAge(last.Time), "  changed since: " + strings.Join(last.Changed, ", ")}
	case !last.Time.IsZero():
		lines = []string{"saved at " + withAge(last.Time)}
	case last.Unchecked == "":
		lines = []string{"none is recorded: see docs/backup.md#save-the-network"}
	}
	if last.Unchecked != "" {
		lines = append(lines, "  "+last.Unchecked)
	}
	cli.Rows(w, "saved file", lines...)
}
