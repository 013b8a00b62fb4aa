//go:build unix

package conformance

import (
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"strconv"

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
	}

	if op.Ticket {
		args = append(args, "--ticket")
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
	path := filepath.Join(c.scene.dir, rand.Text()+".json")
	if op.Op != "propose" {
		if err := os.WriteFile(path, []byte(op.File), 0o600); err != nil {
			return report{Result: crashed, Message: err.Error()}
		}
	}

	var r report
	switch op.Op {
	case "propose":
		r = c.runTx(append(op.paymentArguments(), "--out", path)...).report(succeeded, errored)
	case "approve":
		r = c.runTx("approve", path, "--for", op.For).report(succeeded, errored)
	default:
		r = c.run("tx", "approve", path, "--wait", "--outbox", c.Outbox).report(paid, refused)
	}

	text, _ := os.ReadFile(path) // a refused proposal has no file
	r.File = string(text)
	return r
}
