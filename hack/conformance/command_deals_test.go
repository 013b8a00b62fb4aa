//go:build unix

package conformance

import (
	"cmp"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/posnet/posnet/node/chain"
)

// paymentArguments are the arguments of `posnet tx` for a payment or a deal. The suite's assets have the decimals of POS.
func (op operation) paymentArguments() []string {
	args := []string{"deal"}
	if len(op.Parts) == 0 {
		amount, _ := strconv.ParseUint(op.Amount, 10, 64)
		args = []string{"transfer", op.To, chain.FormatPOS(amount)}
	}
	for _, p := range op.Parts {
		args = append(args, "--part", fmt.Sprintf("%s,%s,%s,%s,%s", p.From, p.To, chain.FormatPOS(p.Amount), p.Asset, p.Memo))
		if p.Again {
			args = append(args, "--again", fmt.Sprintf("%s,%s", p.To, cmp.Or(p.Memo, op.Memo)))
		}
	}

	if op.Again {
		args = append(args, "--again")
	}
	if op.Asset != "" {
		args = append(args, "--asset", op.Asset)
	}
	if op.For != "" {
		args = append(args, "--for", op.For)
	}
	return append(args, "--once", op.Name, "--memo", op.Memo)
}

// fileByCommand proposes, approves or sends an approval file. Unlike a library, the command line also approves what it
// proposes, and sends what it completes.
func (c *caller) fileByCommand(op operation) report {
	path := c.scene.newPath(".json")
	if op.Op != "propose" {
		if err := os.WriteFile(path, []byte(op.File), 0o600); err != nil {
			return report{Result: crashed, Message: err.Error()}
		}
	}

	var name []string
	if op.Name != "" {
		name = []string{"--once", op.Name}
	}

	var r report
	switch op.Op {
	case "propose":
		r = c.runTx(append(op.paymentArguments(), "--out", path)...).report(succeeded, errored)
	case "approve":
		r = c.runTx(append([]string{"approve", path, "--for", op.For, "--wait=false"}, name...)...).report(succeeded, errored)
	default:
		r = c.run(append([]string{"tx", "approve", path, "--wait", "--outbox", c.Outbox}, name...)...).report(paid, refused)
	}

	text, _ := os.ReadFile(path) // a refused proposal has no file
	r.File = string(text)
	return r
}

// cancellationsByCommand returns the one file that cancels a name.
func (c *caller) cancellationsByCommand(op operation) report {
	path := c.scene.newPath(".json")
	r := c.runTx("cancel", op.Name, "--ticket", "--for", op.For, "--out", path).report(succeeded, errored)
	if text, err := os.ReadFile(path); err == nil {
		r.Files = []string{string(text)}
	}
	return r
}

func (s *scene) newPath(extension string) string { return filepath.Join(s.dir, rand.Text()+extension) }

// mergeByCommand merges copies of a file into the first. It has no key, and sends a file that it completes.
func (c *caller) mergeByCommand(op operation) report {
	var paths []string
	for _, text := range op.Files {
		path := c.scene.newPath(".json")
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			return report{Result: crashed, Message: err.Error()}
		}
		paths = append(paths, path)
	}

	r := c.run(append([]string{"tx", "approve", "--outbox", c.Outbox}, paths...)...).report(succeeded, errored)
	text, _ := os.ReadFile(paths[0])
	r.File = string(text)
	return r
}

// writePayroll returns the path of a new CSV file.
func (s *scene) writePayroll(parts []part) (string, error) {
	var rows strings.Builder
	rows.WriteString("to,amount,asset,memo\n")
	for _, p := range parts {
		fmt.Fprintf(&rows, "%s,%s,%s,%s\n", p.To, chain.FormatPOS(p.Amount), p.Asset, p.Memo)
	}
	path := s.newPath(".csv")
	return path, os.WriteFile(path, []byte(rows.String()), 0o600)
}

// payrollArgs are those of 'posnet tx' for the file of some parts.
func payrollArgs(path, name string, parts []part) []string {
	args := []string{"deal", "--parts", path, "--once", name}
	if slices.ContainsFunc(parts, func(p part) bool { return p.Memo == "" }) {
		args = append(args, "--allow-no-memo")
	}
	return args
}

// payrollByCommand pays the parts of op from a CSV file, or proposes the next deal. It reports the ID of the first deal.
func (c *caller) payrollByCommand(op operation) report {
	path, err := c.scene.writePayroll(op.Parts)
	if err != nil {
		return report{Result: crashed, Message: err.Error()}
	}
	args := payrollArgs(path, op.Name, op.Parts)

	if op.Op == "proposePayroll" {
		file := c.scene.newPath(".json")
		r := c.runTx(append(args, "--out", file)...).report(succeeded, errored)
		text, _ := os.ReadFile(file) // a paid payroll has no file
		r.File = string(text)
		return r
	}

	out := c.runTx(args...)
	r := out.report(paid, refused)
	var shown struct{ Deals []struct{ ID string } }
	if json.Unmarshal([]byte(out.stdout), &shown) == nil && len(shown.Deals) > 0 {
		r.TxID = shown.Deals[0].ID
	}
	return r
}

// resumeByCommand reports the ID of the first final transaction that `posnet tx resume` lists.
func (c *caller) resumeByCommand(op operation) report {
	out := c.runTx("resume", op.Name, "--wait")
	r := out.report(succeeded, errored)

	var listed []struct{ ID, UsedBy, Status string }
	_ = json.Unmarshal([]byte(out.stdout), &listed) // an error is no list
	for _, payment := range listed {
		if payment.Status == "final" {
			r.TxID = cmp.Or(r.TxID, payment.UsedBy, payment.ID)
		}
	}
	return r
}
