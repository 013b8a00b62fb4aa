package released

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"testing"

	"github.com/posnet/posnet/node/chain"
)

// A form is the way in which a name was used first.
type form string

const (
	withTicket form = "payment with a ticket"
	asRun      form = "run"
)

// A state is where the first program leaves a name.
type state struct {
	name  string
	forms []form
	leave func(*trial)
}

var states = []state{
	{"waiting", []form{withTicket, asRun}, func(*trial) {}}, // every trial begins with an approval file
	{"pending", []form{withTicket, asRun}, (*trial).leavePending},
	{"half paid", []form{asRun}, (*trial).leaveHalfPaid},
	{"paid", []form{withTicket, asRun}, (*trial).leavePaid},
	{"cancelled", []form{withTicket, asRun}, (*trial).leaveCancelled},
	{"lost", []form{withTicket, asRun}, (*trial).leavePaid},
}

// The actions of the second program. Each comes first in one trial, since it changes the state that the others find.
var actions = []string{"pay", "approve", "cancel"}

// TestNoRowIsPaidTwiceAcrossAnUpdate lets one version leave a name in each state, and the other version continue it.
func TestNoRowIsPaidTwiceAcrossAnUpdate(t *testing.T) {
	r := lastRelease(t)
	released, current := r.clients(t), currentClients(t)
	for _, s := range states {
		t.Run("switched/"+s.name, func(t *testing.T) { play(t, s, r.posnet, trialsOf(s, released, current)) })
		t.Run("rolled back/"+s.name, func(t *testing.T) { play(t, s, os.Getenv("POSNET"), trialsOf(s, current, released)) })

		// The node that holds a pending transaction is cut off, and so never switches.
		if s.name == "pending" {
			t.Run("updated/"+s.name, func(t *testing.T) { play(t, s, os.Getenv("POSNET"), trialsOf(s, released, current)) })
		}
	}
}

func trialsOf(s state, before, after map[string]client) (trials []*trial) {
	for _, language := range slices.Sorted(maps.Keys(after)) {
		for _, f := range s.forms {
			first, exists := before[language]
			if f == asRun {
				first = before[commandLine] // the libraries have no runs
			}
			if !exists {
				continue
			}

			for _, keepsOutbox := range []bool{true, false} {
				// An outbox has the format of one client.
				if keepsOutbox && first.language != language {
					continue
				}
				for i := range actions {
					trials = append(trials, &trial{
						state: s.name, form: f, first: first, second: after[language], keepsOutbox: keepsOutbox,
						actions: slices.Concat(actions[i:], actions[:i]),
					})
				}
			}
		}
	}
	return trials
}

// play runs the trials of one state on a chain of their own, each with its own account. If the release begins the
// chain, it switches to protocol version 4 once the names are left.
func play(t *testing.T, s state, program string, trials []*trial) {
	w := startWorld(t, program, len(trials))
	each := func(phase string, do func(*trial)) {
		t.Run(phase, func(t *testing.T) {
			for _, tr := range trials {
				t.Run(tr.String(), func(t *testing.T) {
					t.Parallel()
					tr.t = t
					do(tr)
				})
			}
		})
	}
	for i, tr := range trials {
		tr.prepare(t, w, w.payers[i])
	}

	each("leave", func(tr *trial) {
		tr.propose()
		s.leave(tr)
		tr.isLeft = true
	})
	if s.name == "lost" {
		w.loseAllPayments(t)
	}
	if program != os.Getenv("POSNET") {
		w.update(t)
		w.switchToVersion4(t)
	}
	each("continue", (*trial).proceed)
}

func (tr *trial) String() string {
	outbox := "without"
	if tr.keepsOutbox {
		outbox = "with"
	}
	return fmt.Sprintf("%s/%s %s the outbox/%s first", tr.second.language, tr.form, outbox, tr.actions[0])
}

// proceed lets the second program look the name up and take its actions. Then the first program returns and pays again.
func (tr *trial) proceed() {
	if !tr.isLeft {
		tr.t.Fatal("the first program has not left the name in its state")
	}
	outbox := tr.t.TempDir()
	if tr.keepsOutbox {
		outbox = tr.outbox
	}
	second := tr.user(tr.second, outbox)

	tr.checkLookup(second.lookUp())
	limit := len(tr.rows) // of the rows that may be paid in the end
	for i, action := range tr.actions {
		told := second.act(action)
		tr.gateway.release()

		paidRows := tr.paidRows()
		switch {
		case told.Result == "cancelled":
			limit = min(limit, paidRows)
		case told.Result == "paid" && paidRows < second.rowsOf(action):
			tr.t.Errorf("%s reports a payment, but %d rows are paid", action, paidRows)
		}
		if i == 0 && action == "pay" {
			tr.checkPayment(told)
		}
	}

	if tr.second.language == commandLine && tr.form != asRun {
		second.payRun()
	}
	tr.user(tr.first, tr.outbox).pay()
	if tr.state != "lost" {
		tr.gateway.deliverAll()
	}
	if tr.state == "cancelled" {
		limit = 0
	}
	if got := tr.paidRows(); got > limit {
		tr.t.Errorf("%d rows are paid, but the name was cancelled after %d", got, limit)
	}
}

// checkLookup compares the status with the state.
func (tr *trial) checkLookup(told answer) {
	want := map[string][]string{
		"waiting":   {"unused", "waiting for approval"},
		"pending":   {"pending"},
		"half paid": {"partly paid"},
		"paid":      {"paid"},
		"cancelled": {"cancelled"},
		"lost":      {"unused", "lost"},
	}[tr.state]
	switch {
	case tr.second.isReleased: // it cannot read a transaction with the field name
		want = append(want, "unknown")
	case tr.hasNamelessRun():
		want = []string{"unknown"}
	}
	if !slices.Contains(want, told.Status) {
		tr.t.Errorf("the status is %q, want one of %q", told.Status, want)
	}
}

// checkPayment requires that a name is continued to its end: a client that refuses everything would pay nothing twice too.
func (tr *trial) checkPayment(told answer) {
	want := []string{"paid"}
	switch {
	case tr.state == "cancelled":
		want = []string{"cancelled", "refused"} // the exit code of a run does not say why
	case tr.hasNamelessRun() && tr.second.language != commandLine:
		want = []string{"refused"} // a single deal is not the run
	}
	if tr.second.isReleased || (tr.state == "pending" && want[0] == "refused") {
		want = append(want, "refused", "unknown")
	}
	if !slices.Contains(want, told.Result) {
		tr.t.Errorf("the payment is %s, want %v", told.Result, want)
	}
}

// hasNamelessRun reports whether the release has left a first deal on the chain, or in a pool.
func (tr *trial) hasNamelessRun() bool {
	return tr.first.isReleased && tr.form == asRun && slices.Contains([]string{"pending", "half paid", "paid"}, tr.state)
}

func (tr *trial) leavePaid() {
	if told := tr.user(tr.first, tr.outbox).pay(); told.Result != "paid" {
		tr.t.Fatalf("the payment is %s, want paid", told.Result)
	}
	tr.checkForm()
}

// leavePending kills the program when a node that is cut off has its transaction.
func (tr *trial) leavePending() {
	u := tr.user(tr.first, tr.outbox)
	tr.gateway.hold(u.kill)
	u.pay()
	tr.checkForm()
}

// leaveHalfPaid kills the program when it submits its second deal, which no node receives.
func (tr *trial) leaveHalfPaid() {
	u := tr.user(tr.first, tr.outbox)
	tr.gateway.dropSecond(u.kill)
	u.pay()
	if got := tr.paidRows(); got != chain.MaxParts {
		tr.t.Fatalf("%d rows are paid, want one deal", got)
	}
}

func (tr *trial) leaveCancelled() {
	if told := tr.user(tr.first, tr.outbox).cancel(); told.Result != "cancelled" {
		tr.t.Fatalf("the cancellation is %s, want cancelled", told.Result)
	}
}
