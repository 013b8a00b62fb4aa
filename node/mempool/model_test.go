package mempool_test

import "testing"

// These tests let two clients race across the switch to version 4, with losses: see [raceModel].

var oldClient, newClient = release{}, release{hasNames: true}

var (
	oneName      = setting{orders{name: "n", memo: "17"}, orders{name: "n", memo: "17"}}
	withoutMemos = setting{orders{name: "n"}, orders{name: "n"}}
	oneNameAgain = setting{orders{name: "n", memo: "17", again: true}, orders{name: "n", memo: "17", again: true}}
	twoNames     = setting{orders{name: "n", memo: "17"}, orders{name: "other", memo: "17"}}
	// The second name may pay the mill twice on purpose, and nobody else.
	twoNamesAgain = setting{orders{name: "n", memo: "17"}, orders{name: "other", memo: "17", again: true}}
)

// The faults that remain while clients of 0.11.0 pay from an account.
const (
	// The chain treats two nameless transactions as it did before.
	betweenNameless = "nameless, then nameless"

	// An invoice that was paid before the switch has no record, so another name can pay it.
	dealAfterSwitch    = "nameless before the switch, then a deal"
	paymentAfterSwitch = "nameless before the switch, then a payment"

	// A payment does not use up the ticket of its name's first deal. Without memos, nothing stops an old run that is under way.
	oldRunAfterPayment = "a payment, then nameless"

	// An invoice whose first payment is listed in again has no owner, as if that payment were nameless.
	oldAfterPaymentAgain = "a payment made again, then nameless"
	oldAfterDealAgain    = "a deal made again, then nameless"
)

func TestTwoNewClientsNeverPayTwiceAndAnOldOneOnlyInTheKnownCases(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		setting
		withOldClient []string
	}{
		"one name":               {oneName, nil},
		"one name without memos": {withoutMemos, []string{oldRunAfterPayment}},
		"one name, a row again":  {oneNameAgain, []string{oldAfterPaymentAgain}},
		"two names":              {twoNames, []string{dealAfterSwitch, paymentAfterSwitch}},
		"two names, a row again": {twoNamesAgain, []string{dealAfterSwitch, oldAfterPaymentAgain, oldAfterDealAgain}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := newRaceModel(t, c.setting)
			m.finds(newClient, newClient, inAnyOrder)
			m.finds(oldClient, newClient, m.runsFromTheirStart, c.withOldClient...)
		})
	}
}

func TestTwoOldClientsStillPayTwice(t *testing.T) {
	t.Parallel()
	m := newRaceModel(t, oneName)
	m.finds(oldClient, oldClient, m.runsFromTheirStart, betweenNameless)
}

// With the rules in place, this setting has no fault at all.
func TestEachRuleOfTheClientsPreventsAFault(t *testing.T) {
	t.Parallel()
	const afterCancellation = "a cancellation, then nameless"
	m := newRaceModel(t, oneName)
	m.finds(oldClient, release{hasNames: true, withoutAlso: true}, m.runsFromTheirStart, afterCancellation, paymentAfterSwitch)
	m.finds(newClient, release{hasNames: true, withoutStop: true}, m.runsFromTheirStart, afterCancellation)

	// Only the first deal ties a nameless run to its name. So after a loss, no later deal may be repeated before it.
	m.finds(oldClient, newClient, inAnyOrder, afterCancellation, dealAfterSwitch, paymentAfterSwitch, betweenNameless)
}

func TestWithoutItsStopARunPaysARowTwice(t *testing.T) {
	t.Parallel()
	m := newRaceModel(t, withoutMemos)
	m.finds(newClient, release{hasNames: true, withoutStop: true}, m.runsFromTheirStart,
		"a cancellation, then nameless", "a deal, then nameless", "nameless, then a deal")
}
