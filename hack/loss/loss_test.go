//go:build unix

package loss

import (
	"cmp"
	"os"
	"slices"
	"strconv"
	"testing"
)

func TestEveryoneLearnsWhatALossHasUndone(t *testing.T) {
	program := os.Getenv("POSNET")
	if testing.Short() || program == "" {
		t.Skip("it runs with make loss-test")
	}
	seed, err := strconv.ParseUint(cmp.Or(os.Getenv("POSNET_LOSS_SEED"), "1"), 10, 64)
	if err != nil {
		t.Fatalf("POSNET_LOSS_SEED: %v", err)
	}
	t.Logf("POSNET_LOSS_SEED=%d", seed)

	playLoss(newWorld(t, program, seed))
}

func playLoss(w *world) {
	payers := newPayers(w)
	books := startExport(w)
	keepsCursor, losesCursor := startWebhook(w, "webhook"), startWebhook(w, "webhook-without-cursor")
	readers := []reader{books, keepsCursor, losesCursor}
	unlucky := newUnlucky(w)
	expired := unlucky.letPaymentExpire()

	// The loss begins within the first round, so it always includes an order of every kind.
	playRound(w, payers)
	heights := w.readChain().busyHeights
	lastKept := heights[w.random.IntN(len(heights))]
	playRound(w, payers)
	before := w.readChain()
	for _, r := range readers {
		w.oracle.awaitEqual(r, before)
	}

	for _, p := range payers {
		p.beforeLoss()
	}
	losesCursor.loseCursor()
	w.loseBlocksAbove(lastKept)
	kept := w.readChain()

	// All are asked before anything is repeated, because a repetition would make a false answer true.
	for _, p := range payers {
		p.afterLoss()
		w.oracle.checkAnswers(p, kept)
	}
	lost := map[payer][]*order{}
	for _, p := range payers {
		lost[p] = p.listLost()
		w.oracle.checkNamed(p, lost[p], kept)
	}

	for _, p := range payers {
		p.repeatLost(lost[p])
	}
	unlucky.checkNotLost(expired)
	after := w.readChain()

	keepsCursor.awaitStop(lastKept + 1)
	keepsCursor.start("--on-loss", "notify")
	losesCursor.start("--on-loss", "notify")
	for _, r := range readers {
		w.oracle.awaitEqual(r, after)
		w.oracle.checkUndone(r, before, kept)
	}

	w.follower.Kill() // it has no more to reveal, and would only delay the commands
	for _, p := range payers {
		p.repeatAll()
	}
	unlucky.resumeCancellation()
	unlucky.payBesideOldValidator()
	w.oracle.checkEachOnce(w.readChain())
	w.t.Logf("%d orders made %d payments, of which the loss above block %d has undone %d",
		len(w.oracle.orders), len(before.payments), lastKept, len(before.payments)-len(kept.payments))
}

// playRound lets each payer make one order of each of its kinds, in a seeded sequence.
func playRound(w *world, payers []payer) {
	var steps []func()
	for _, p := range payers {
		steps = slices.Concat(steps, p.steps())
	}
	w.random.Shuffle(len(steps), func(i, j int) { steps[i], steps[j] = steps[j], steps[i] })
	for _, step := range steps {
		step()
	}
}
