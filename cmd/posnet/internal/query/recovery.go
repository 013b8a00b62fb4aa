package query

import (
	"fmt"
	"io"
	"strings"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// showAdopted writes the row of the recovery that a node has adopted last, if there is one.
func showAdopted(w io.Writer, r *api.RecoveryStatus) {
	switch {
	case r == nil:
	case r.Pending:
		cli.Row(w, "recovery", fmt.Sprintf("%s, pending", r.Fingerprint))
	default:
		cli.Row(w, "recovery", fmt.Sprintf("%s, in block %d", r.Fingerprint, r.BlockHeight))
	}
}

// showStepAfterRestore writes how the chain of a restored node continues.
func showStepAfterRestore(w io.Writer, s *api.Status, nodes []string) {
	if !hasWarning(s, api.WarningRestored) {
		return
	}
	plan := terminal.Command("posnet", "recovery", "plan", "--accept-loss", "--replace-all",
		"--node", client.Redact(strings.Join(nodes, ",")))
	cli.Rows(w, "next", "if all validators are permanently lost, run:", plan)
}

// showLosses writes a row for each recovery that has undone blocks.
func showLosses(w io.Writer, losses api.Losses) {
	for _, loss := range losses {
		cli.Row(w, "loss", fmt.Sprintf("the first lost height is %d; the recovery %s has empty blocks up to %d",
			loss.FirstHeight, loss.Recovery.Short(), loss.EmptyUntil))
	}
}

// showRecord writes the rows of the recovery record in a block, if it has one.
func showRecord(w io.Writer, r *api.BlockRecovery) {
	if r == nil {
		return
	}
	record := &r.Record
	cli.Row(w, "recovery", r.Fingerprint)
	cli.Row(w, "reason", record.Reason)
	cli.Rows(w, "members", withStakes(record.Members)...)
	cli.Rows(w, "removed", withStakes(record.Removed)...)

	var heirs []string
	for _, heir := range record.Heirs {
		heirs = append(heirs, fmt.Sprintf("%s, in place of %s", heir.Address, heir.Lost))
	}
	cli.Rows(w, "new", heirs...)

	if record.Carried != nil {
		cli.Row(w, "carried", fmt.Sprintf("block %d", record.Height))
	}
	loss := "none"
	if record.AcceptLoss {
		loss = fmt.Sprintf("accepted: blocks of the halted chain from %d on may have been final; no transactions up to block %d",
			record.Height, record.EmptyUntil)
	}
	cli.Row(w, "loss", loss)
}

func withStakes(validators []chain.RecoveryValidator) (rows []string) {
	for _, v := range validators {
		rows = append(rows, fmt.Sprintf("%s, %s", v.Address, cli.POS(api.Units(v.Stake))))
	}
	return rows
}
