package txcmd_test

import "testing"

func TestANodeThatLacksALossWhichTheOutboxHasSeenGetsAWarning(t *testing.T) {
	t.Parallel()
	const pay = "transfer @mill 1 --asset POS --once rent --key-file @bank --outbox @box --wait"
	const warning = "a recovery that the nodes do not show"
	for _, learns := range []string{"lost", "resume"} {
		stale := newOffice(t)
		stale.saysNot(stale.tx(0, pay), warning)
		recovered := stale.afterLoss()
		recovered.tx(0, learns+" --outbox @box", "rent")

		stale.tx(0, "lost --outbox @box", warning)
		stale.tx(0, pay, warning, "rehearsal")
		stale.node += "," + recovered.node
		stale.saysNot(stale.tx(0, pay), warning)
	}
}
