//go:build unix

package loss

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/posnet/posnet/hack/testing/process"
	"github.com/posnet/posnet/node/chain"
)

// runRows is the length of a run. It needs two deals, so a loss can divide it.
const runRows = chain.MaxParts + 3

// commandLine is what the payers with 'posnet tx' share.
type commandLine struct {
	w    *world
	from account
	self payer // that embeds it
}

func (c *commandLine) beforeLoss() {}
func (c *commandLine) afterLoss()  {}

// tx returns the arguments of a command that signs.
func (c *commandLine) tx(args ...string) []string {
	return slices.Concat([]string{"tx"}, args, []string{"--key-file", c.from.keyFile, "--timeout", process.Patience.String()})
}

func (c *commandLine) transfer(memo string, flags ...string) []string {
	return c.tx(append([]string{"transfer", c.w.payee.String(), "1", "--memo", memo}, flags...)...)
}

// finish runs the command of an order. Exit code 0 means that it is final.
func (c *commandLine) finish(o *order) {
	c.w.must(c.from.name, append(o.command, "--wait")...)
	c.w.oracle.final(o)
}

func (c *commandLine) steps() []func() {
	return []func(){c.pay, c.cancel, c.payRun}
}

func (c *commandLine) pay() {
	o := c.w.oracle.newPayment(c.self, c.from, "payment")
	o.command = c.transfer(o.name, "--once", o.name)
	c.finish(o)
}

func (c *commandLine) payRun() {
	o := c.w.oracle.newPayment(c.self, c.from, "run")
	o.memos = nil
	rows := []string{"to,amount,memo"}
	for i := range runRows {
		o.memos = append(o.memos, fmt.Sprintf("%s row %d", o.name, i))
		rows = append(rows, fmt.Sprintf("%s,1,%s", c.w.payee, o.memos[i]))
	}

	file := c.w.path(o.name + ".csv")
	must(c.w.t, os.WriteFile(file, []byte(strings.Join(rows, "\n")), 0o600))
	o.command = c.tx("deal", "--parts", file, "--asset", "POS", "--once", o.name)
	c.finish(o)
}

func (c *commandLine) cancel() {
	o := c.w.oracle.newCancellation(c.self, c.from)
	o.command = c.tx("cancel", o.name, "--ticket")
	c.finish(o)
}

func (c *commandLine) status(o *order) string {
	var answer struct{ Status string }
	c.w.ask(&answer, c.from.name, "query", "payment", c.from.address.String(), o.name)
	return answer.Status
}

func (c *commandLine) repeatAll() {
	for _, o := range c.w.oracle.ordersOf(c.self) {
		if o.isUnnamed {
			continue
		}
		c.finish(o)
		if !o.isCancellation() {
			continue
		}
		if _, err := c.w.run(c.from.name, c.transfer(o.name, "--once", o.name, "--wait")...); err == nil {
			c.w.t.Errorf("%s was cancelled, and its payment succeeds", o.name)
		}
	}
}

// script looks each of its names up, and repeats the commands of those that are lost.
type script struct{ commandLine }

func newScript(w *world) *script {
	s := &script{commandLine{w: w, from: w.accounts["script"]}}
	s.self = s
	return s
}

func (s *script) listLost() []*order {
	return slices.DeleteFunc(s.w.oracle.ordersOf(s), func(o *order) bool { return s.status(o) != "lost" })
}

func (s *script) repeatLost(lost []*order) {
	for _, o := range lost {
		s.finish(o)
	}
}

// clerk also pays without a name, and relies on 'posnet tx lost'.
type clerk struct{ commandLine }

func newClerk(w *world) *clerk {
	c := &clerk{commandLine{w: w, from: w.accounts["clerk"]}}
	c.self = c
	return c
}

func (c *clerk) steps() []func() { return append(c.commandLine.steps(), c.payUnnamed) }

func (c *clerk) payUnnamed() {
	o := c.w.oracle.newPayment(c, c.from, "unnamed")
	var sent struct{ ID string }
	c.w.ask(&sent, c.from.name, c.transfer(o.name, "--wait")...)
	o.id, o.isUnnamed = sent.ID, true
	c.w.oracle.final(o)
}

func (c *clerk) lostCommand() []string {
	return c.tx("lost", "--archive", c.w.path("archive"), "--identity", c.w.path("backup.key"))
}

func (c *clerk) listLost() (lost []*order) {
	var answer struct {
		Lost []struct{ Name, ID, Kind string }
	}
	c.w.ask(&answer, c.from.name, c.lostCommand()...)

	orders := c.w.oracle.ordersOf(c)
	for i, item := range answer.Lost {
		name, _, _ := strings.Cut(item.Name, "#") // the later deals of a run have numbers
		at := slices.IndexFunc(orders, func(o *order) bool {
			return o.name == name || (o.isUnnamed && o.id == item.ID)
		})
		if at < 0 {
			c.w.t.Errorf("tx lost lists %+v, which was not ordered", item)
			continue
		}
		followsPayment := i > 0 && answer.Lost[i-1].Kind != "cancellation"
		if item.Kind == "cancellation" && followsPayment {
			c.w.t.Errorf("tx lost lists the cancellation %s after a payment", name)
		}
		lost = append(lost, orders[at])
	}
	return lost
}

func (c *clerk) repeatLost(lost []*order) {
	c.w.must(c.from.name, append(c.lostCommand(), "--repeat", "--wait")...)
	for _, o := range lost {
		c.w.oracle.final(o)
	}
	for _, o := range c.listLost() {
		c.w.t.Errorf("%s was repeated, and is still called lost", o.name)
	}
}
