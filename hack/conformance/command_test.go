//go:build unix

package conformance

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/posnet/posnet/hack/testing/process"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// The exit codes of `posnet tx`.
const (
	exitRefused  = 1
	exitUnknown  = 3
	exitPayAgain = 4
)

// output is what one command has left.
type output struct {
	exit           int
	killed         bool
	stdout, stderr string
}

// performCommand does with the command line what a driver does with a library.
func (c *caller) performCommand(op operation) report {
	switch op.Op {
	case "pay", "deal":
		return c.payByCommand(op)
	case "balance":
		return c.run("query", "account", op.Address).report(succeeded, errored)
	case "cancel":
		return c.cancelByCommand(op)
	case "propose", "approve", "send":
		return c.fileByCommand(op)
	case "proposeCancellations":
		return c.cancellationsByCommand(op)
	case "merge":
		return c.mergeByCommand(op)
	case "payroll", "proposePayroll":
		return c.payrollByCommand(op)
	case "resume":
		return c.resumeByCommand(op)
	case "lookup":
		args := []string{"query", "payment", c.Address.String(), op.Name}
		return c.run(append(args, op.flags...)...).report(succeeded, errored)
	default:
		return c.followByCommand(op)
	}
}

func (c *caller) timeout() time.Duration { return time.Duration(c.TimeoutMs) * time.Millisecond }

func (c *caller) payByCommand(op operation) report {
	if op.TimeoutMs != 0 {
		c = &caller{settings: c.settings, client: c.client, scene: c.scene, ctx: c.ctx}
		c.TimeoutMs = op.TimeoutMs
	}

	args := append(op.paymentArguments(), "--wait")
	deadline := time.Now().Add(c.timeout())
	for {
		out := c.runTx(append(args, op.flags...)...)
		if out.exit != exitPayAgain || time.Now().After(deadline) {
			return out.report(paid, refused)
		}
		c.scene.journal.note("pay %q: exit code 4", op.Name)
	}
}

// cancelByCommand reports a run that has paid some deals as a library does: it is stopped, and not cancelled.
func (c *caller) cancelByCommand(op operation) report {
	out := c.runTx("cancel", op.Name, "--ticket", "--wait")
	r := out.report(cancelled, refused)

	var shown struct{ PartlyPaid bool }
	_ = json.Unmarshal([]byte(out.stdout), &shown) // the exit code decides
	if out.exit == 0 && shown.PartlyPaid {
		r.Result, r.Status = refused, partlyPaid
	}
	return r
}

func (c *caller) followByCommand(op operation) report {
	r := report{Result: succeeded, Cursor: op.Cursor}
	err := poll(func() error {
		out := c.run("query", "history", op.Accounts[0].String(), "--since", r.Cursor, "--limit", strconv.Itoa(op.Count-len(r.listed)))
		if out.exit != 0 {
			r = out.report(succeeded, errored)
			return nil
		}

		var page api.HistoryPage
		if err := json.Unmarshal([]byte(out.stdout), &page); err != nil {
			return err
		}
		r.Cursor = page.Resume
		for _, entry := range page.Transactions {
			r.listed = append(r.listed, entry.Tx.Id)
		}
		if len(r.listed) < op.Count {
			return fmt.Errorf("%d of %d transactions are listed", len(r.listed), op.Count)
		}
		return nil
	})
	if err != nil {
		return report{Result: errored, Message: err.Error()}
	}
	return r
}

// tx starts a `posnet tx` command. Its result is ok for exit code 0, and error for exit code 1.
func (c *caller) tx(args ...string) *call {
	return c.start("tx "+strings.Join(args, " "), nil, func() report {
		return c.runTx(args...).report(succeeded, errored)
	})
}

// transfer starts the payment of an order without its name, which gives it an ordinary nonce.
func (c *caller) transfer(o order) *call {
	return c.tx("transfer", o.to.String(), chain.FormatPOS(o.amount), "--memo", o.memo, "--wait")
}

func (c *caller) runTx(args ...string) output {
	args = slices.Concat([]string{"tx"}, args, []string{"--outbox", c.Outbox})
	if c.SignerURL == "" {
		return c.run(append(args, "--key-file", c.KeyFile)...)
	}

	self, _ := os.Executable()
	sign := fmt.Sprintf("%s=%s %s", signerVariable, c.SignerURL, terminal.Command(self))
	return c.run(append(args, "--signer", c.Address.String(), "--signer-command", sign)...)
}

func (c *caller) run(args ...string) output {
	common := []string{"--timeout", c.timeout().String(), "--output", "json"}
	if len(c.Nodes) > 0 {
		common = append(common, "--node", strings.Join(c.Nodes, ","))
	}
	if c.GenesisHash != "" {
		common = append(common, "--genesis-hash", c.GenesisHash)
	}

	cmd := process.Command(c.ctx, slices.Concat(c.client.command, args, common)...)
	cmd.Env = append(cmd.Env, "XDG_STATE_HOME="+filepath.Join(c.scene.dir, "state"))
	cmd.Env = append(cmd.Env, c.environment()...)
	if c.Token != "" {
		cmd.Env = append(cmd.Env, "POSNET_API_TOKEN="+c.Token)
	}
	if c.user != nil {
		cmd.SysProcAttr.Credential = c.user
	}

	var stdout, stderr bytes.Buffer
	cmd.Stdout = &stdout
	cmd.Stderr = &stderr
	err := cmd.Run()
	exit := cmd.ProcessState.ExitCode()
	if exit < 0 {
		fmt.Fprint(&stderr, err)
	}
	return output{exit: exit, killed: exit < 0 && c.ctx.Err() != nil, stdout: stdout.String(), stderr: stderr.String()}
}

// report translates a command's output, given the results that exit codes 0 and 1 stand for.
func (out output) report(success, failure string) report {
	var shown struct {
		ID, UsedBy, Status, Reason, Balance string
		Missing                             []struct{ More uint64 }
		Height                              uint64
		Earlier, Stopped                    bool
		Error                               struct{ Code string }
	}
	_ = json.Unmarshal([]byte(out.stdout), &shown) // the exit code decides
	r := report{
		TxID: cmp.Or(shown.UsedBy, shown.ID), Balance: shown.Balance, Height: shown.Height, Code: shown.Error.Code,
		Status: shown.Status, Reason: shown.Reason, Stopped: shown.Stopped, Earlier: &shown.Earlier, Message: strings.TrimSpace(out.stderr),
	}
	for _, account := range shown.Missing {
		r.Missing += account.More
	}

	switch {
	case out.killed:
		r.Result = killed
	case out.exit == 0:
		r.Result = success
	case out.exit == exitRefused && shown.Status == cancelled:
		r.Result = cancelled
	case out.exit == exitRefused:
		r.Result = failure
	case out.exit == exitUnknown || out.exit == exitPayAgain:
		r.Result = unknown
	default:
		r.Result = crashed
	}
	return r
}
