//go:build unix

package endurance

import (
	"cmp"
	"os"
	"strconv"
	"testing"
	"time"

	_ "github.com/posnet/posnet/hack/testing/cleanenv"
	"github.com/posnet/posnet/node/chain"
)

// patience limits each step. It is long, because a step may have to outlast several faults on an overloaded machine.
const patience = 5 * time.Minute

func TestTheChainEnduresAllFeaturesAndFaultsAtOnce(t *testing.T) {
	program := os.Getenv("POSNET")
	if testing.Short() || program == "" {
		t.Skip("it runs with make endurance")
	}
	duration, err := time.ParseDuration(cmp.Or(os.Getenv("POSNET_ENDURANCE_DURATION"), "90s"))
	if err != nil {
		t.Fatalf("POSNET_ENDURANCE_DURATION: %v", err)
	}
	seed, err := strconv.ParseUint(cmp.Or(os.Getenv("POSNET_ENDURANCE_SEED"), "1"), 10, 64)
	if err != nil {
		t.Fatalf("POSNET_ENDURANCE_SEED: %v", err)
	}
	t.Logf("POSNET_ENDURANCE_SEED=%d POSNET_ENDURANCE_DURATION=%s", seed, duration)

	w := newWorld(t, program, seed)
	w.direct(func(a *actor) {
		startNodes(a)
		w.observe("replay", replayBlocks)
		w.observe("entries", followEntries)
		appointAuthority(a)
		w.euro = issue(a, chain.ControlFreeze, append(traders, customer, shop)...)

		w.repeat("together", 10, payTogether)
		w.repeat("twice", 10, askTwice)
		w.repeat("swaps", 3, swap)
		w.repeat("sent once", 10, sendOnce)
		w.repeat("no quorum", 3, payAtOutpost)
		w.repeat("rivals", 3, competeForTicket)
		w.repeat("expiry", 1, letExpire)
		w.repeat("keys", 3, changeKeys)
		w.repeat("market", 3, tradeUnderControl)
		w.repeat("freeze", 5, freezeWhilePaying)
		w.repeat("fee", 2, raiseFee)
		w.repeat("rules", 2, changeRules)

		joinBySnapshot(a)
		w.repeat("newcomer", 1, enterAndLeave)

		disturb(a, duration)
		w.stopActors()
		audit(a)
	})
	t.Log(w.journal.summary())
}
