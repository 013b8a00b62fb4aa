package withnode_test

import (
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
)

// cancellers are the two ways to cancel a name.
var cancellers = map[string]func(o *office, name string) error{
	"Cancel": func(o *office, name string) error { return o.cancel(name, nil) },
	"files": func(o *office, name string) error {
		files, err := o.net.ProposeCancellations(o.t.Context(), name, o.from)
		for _, file := range files {
			expectError(o.t, err, nil)
			expectError(o.t, o.approve(file), nil)
			_, err = o.net.Send(o.t.Context(), file)
		}
		return err
	},
}

func TestACancellationTakesOneTransactionUnlessItIsNameless(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		onVersion3   bool
		before       func(o *office)
		result       error
		transactions int64
	}{
		"unused":                   {before: func(*office) {}, transactions: 1},
		"pending":                  {before: func(o *office) { o.submit(o.named("a", 1)) }, transactions: 1},
		"a pending run":            {before: func(o *office) { o.submit(o.run("a", 2)[0]) }, transactions: 1},
		"a pending nameless run":   {before: func(o *office) { o.submit(o.payment("a#1", 1)) }, transactions: 1},
		"half cancelled":           {before: func(o *office) { o.commit(o.cancellation("a")) }, transactions: 1},
		"cancelled as a run":       {before: func(o *office) { o.commit(o.cancellation("a#1")) }, transactions: 1},
		"paid":                     {before: func(o *office) { o.commit(o.named("a", 1)) }, result: client.ErrPaid},
		"a paid run":               {before: func(o *office) { o.commit(o.run("a", 1)[0]) }, result: client.ErrPaid},
		"a nameless run":           {before: func(o *office) { o.commit(o.payment("a#1", 1)) }, result: client.ErrPaid},
		"a run that has begun":     {before: func(o *office) { o.commit(o.run("a", 2)[0]) }, result: client.ErrPaid, transactions: 1},
		"version 3":                {onVersion3: true, before: func(*office) {}, transactions: 2},
		"a pending run, version 3": {onVersion3: true, before: func(o *office) { o.submit(o.payment("a#1", 1)) }, transactions: 2},
		"paid as a run, version 3": {onVersion3: true, before: func(o *office) { o.commit(o.payment("a#1", 1)) }, result: client.ErrPaid},
		"nameless, and then pruned": {
			before: func(o *office) {
				o.commit(o.cancellation("a"))
				o.solo.Prune(o.solo.Forge())
			},
			result: client.ErrOutcomeUnknown,
		},
	} {
		for way, cancel := range cancellers {
			t.Run(name+"/"+way, func(t *testing.T) {
				t.Parallel()
				o := officeOn(t, httpapitest.NewVersion3(t))
				if !c.onVersion3 {
					o.solo.UpgradeToVersion4()
				}
				c.before(o)
				paid := balance(t, o.solo, wage.To)

				for range 2 {
					expectOnly(t, cancel(o, "a"), c.result)
				}
				if got := o.submissions.Load(); got != c.transactions {
					t.Errorf("got %d submissions, want %d", got, c.transactions)
				}
				if c.result == nil {
					expectOnly(t, errorOf(o.pay("a", nil)), client.ErrCancelled)
				}
				o.solo.Forge()
				o.expectPaid(paid)
			})
		}
	}
}

func TestTheCancellationOfARunThatHasBegunSaysThatTheRestIsCancelled(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.answerSubmissions(o.overtakenBy(o.run("wages", 2)[0]))

	err := o.cancel("wages", nil)
	expectOnly(t, err, client.ErrPaid)
	expectText(t, err, "other deals are cancelled")
}

func TestANamelessRunThatOvertakesACancellationMakesItTooLate(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.answerSubmissions(o.overtakenBy(o.payment("wages#1", 1)))
	expectOnly(t, o.cancel("wages", nil), client.ErrPaid)
}

func TestAHalfCancellationCountsOnlyIfTheAccountCannotCancelTheOtherTicket(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.commit(o.cancellation("wages#1"))
	o.answerSubmissions(refusing(chain.RefusedFee), refusing(chain.RefusedBalance), refusing(chain.RefusedBalance))

	expectOnly(t, o.cancel("wages", nil), client.ErrOutcomeUnknown)
	expectError(t, o.cancel("wages", nil), nil)
	expectOnly(t, o.cancel("wages", o.holding("wages", o.payment("wages", wage.Amount))), client.ErrOutcomeUnknown)
}

func TestANameThatCanBeMistakenIsCancelledIfItIsStoredOrPending(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	expired := o.payment("stored ", wage.Amount)
	expired.ValidUntil = o.solo.Tip()
	expectError(t, o.cancel("stored ", o.holding("stored ", expired)), nil)

	o.submit(o.payment("pending ", wage.Amount))
	expectError(t, o.cancel("pending ", nil), nil)

	for _, name := range []string{"stored ", "pending "} {
		expectOnly(t, errorOf(o.pay(name, nil)), client.ErrCancelled)
	}
}
