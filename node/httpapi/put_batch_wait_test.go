package httpapi_test

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
)

const (
	longWait  = "?wait=final&timeout=20s"
	shortWait = "?wait=final&timeout=1ms"
)

// watchedNode lets a test act around the first wait of a batch, and counts what batches ask of the chain.
type watchedNode struct {
	*httpapitest.Solo
	beforeWait func() // between the submission and the wait
	duringWait func()

	waits, timeouts, lookups int
}

func (w *world) watch(limits httpapi.Limits) *watchedNode {
	node := &watchedNode{Solo: w.Solo, beforeWait: func() {}, duringWait: func() {}}
	w.serveBackend(node, httpapi.Options{Limits: limits})
	return node
}

func (n *watchedNode) Chain() httpapi.Chain { return n }

func (n *watchedNode) FindFinal(ctx context.Context, txs []httpapi.TxRef) (*httpapi.Finality, error) {
	n.lookups++
	return n.Solo.FindFinal(ctx, txs)
}

func (n *watchedNode) WaitAnyFinal(ctx context.Context, txs []httpapi.TxRef) (*httpapi.Finality, error) {
	n.waits++
	if n.waits == 1 {
		n.beforeWait()
		ctx = blocking{ctx, n.duringWait}
	}
	found, err := n.Solo.WaitAnyFinal(ctx, txs)
	if err != nil {
		n.timeouts++
	}
	return found, err
}

// blocking is a context that calls a function when its user is about to block.
type blocking struct {
	context.Context
	happen func()
}

func (c blocking) Done() <-chan struct{} {
	c.happen()
	return c.Context.Done()
}

func TestAWaitingPutEndsWithTheFirstBlockThatHasOneOfItsTransactions(t *testing.T) {
	t.Parallel()
	w := newVersion3World(t)
	a, b, c, d := w.withTicket(0), w.withTicket(1), w.Transfer(1, 5), w.withTicket(2)
	node := w.watch(httpapi.Limits{})
	node.duringWait = func() {
		w.ForgeWith([][]byte{w.withTicket(9)})
		w.ForgeWith([][]byte{c, a})
		w.ForgeWith([][]byte{d})
	}

	out := w.putBatch(longWait, a, b, c, d, a).hasOutcomes("final 3", "pending", "final 3", "pending", "final 3")
	if out.Height != 3 || node.waits != 1 || node.timeouts != 0 || node.lookups != 0 {
		t.Errorf("height %d after %d waits, %d timeouts and %d lookups", out.Height, node.waits, node.timeouts, node.lookups)
	}
}

func TestAWaitingPutMissesNoBlockBeforeItsWaitBegins(t *testing.T) {
	t.Parallel()
	w := newVersion3World(t)
	node := w.watch(httpapi.Limits{})
	node.beforeWait = func() { w.ForgeWith([][]byte{w.withTicket(0), w.Transfer(1, 5)}) }

	w.putBatch(longWait, w.withTicket(0), w.withTicket(1), w.Transfer(1, 5)).hasOutcomes("final 2", "pending", "final 2")
	if node.timeouts > 0 {
		t.Error("it has waited until the timeout")
	}
}

func TestAWaitingPutDoesNotWaitIfOneIsFinalOrNoneIsPending(t *testing.T) {
	t.Parallel()
	w := newVersion3World(t)
	w.Commit(w.withTicket(0))
	node := w.watch(httpapi.Limits{})

	w.putBatch(longWait, w.withTicket(0), w.withTicket(1)).hasOutcomes("final 2", "pending")
	w.putBatch(longWait, w.withTicket(2, tooMuch), []byte{0}).hasOutcomes("refused insufficient_balance", "refused malformed")
	if node.waits > 0 {
		t.Errorf("they have waited %d times", node.waits)
	}
}

func TestATransactionThatIsDroppedDuringTheWaitStaysPending(t *testing.T) {
	t.Parallel()
	w := newVersion3World(t)
	node := w.watch(httpapi.Limits{})
	node.duringWait = func() {
		w.ForgeWith([][]byte{w.withTicket(0, higherFee)})
		w.Forge()
	}

	w.putBatch(longWait, w.withTicket(0), w.withTicket(1)).hasOutcomes("pending", "final 3")
}

func TestARefusedTransactionIsFinalIfTheAwaitedBlockHasIt(t *testing.T) {
	t.Parallel()
	w := newVersion3World(t)
	w.putBatch("", w.withTicket(0, higherFee)).hasOutcomes("pending")
	node := w.watch(httpapi.Limits{})
	node.duringWait = func() { w.ForgeWith([][]byte{w.withTicket(0)}) } // the forger has not seen the rival

	w.putBatch(longWait, w.withTicket(0), w.withTicket(1)).hasOutcomes("final 2", "pending")
}

func TestAPutSaysWhatDelaysItOnlyAfterAWaitInVain(t *testing.T) {
	t.Parallel()
	w := newVersion3World(t)
	w.Warnings = []api.Warning{{Reason: api.WarningChainHalted, Message: "no quorum"}}
	raw := w.withTicket(0)

	if out := w.putBatch("", raw).hasOutcomes("pending"); out.Delay != "" {
		t.Errorf("without a wait the delay is %q", out.Delay)
	}
	if out := w.putBatch(shortWait, raw).hasOutcomes("pending"); out.Delay == "" || out.Height != 1 {
		t.Errorf("after the timeout: %+v", out)
	}

	w.watch(httpapi.Limits{}).duringWait = func() { w.Forge() }
	if out := w.putBatch(longWait, raw).hasOutcomes("final 2"); out.Delay != "" {
		t.Errorf("after the block the delay is %q", out.Delay)
	}
}

func TestAWaitingPutHoldsNoSlotOfABatch(t *testing.T) {
	t.Parallel()
	w := newVersion3World(t)
	w.Full = true
	w.watch(httpapi.Limits{Batches: 1}).duringWait = func() {
		w.putBatch("", w.withTicket(1)).hasOutcomes("pending")
		w.Forge()
	}

	w.putBatch(longWait, w.withTicket(0)).hasOutcomes("final 2")
	w.putBatch("", w.withTicket(1)).hasOutcomes("final 2")
}

func TestAPutThatMayNotWaitSubmitsNothing(t *testing.T) {
	t.Parallel()
	for name, limits := range map[string]httpapi.Limits{"requests": {Waiters: 1}, "transactions": {WaitingTxs: 3}} {
		t.Run("too many "+name, func(t *testing.T) {
			t.Parallel()
			w := newVersion3World(t)
			second := [][]byte{w.withTicket(2), w.withTicket(3)}
			w.watch(limits).duringWait = func() {
				w.putBatch(longWait, second...).fails(api.CodeTooManyWaiters)
				w.Forge()
			}

			w.putBatch(longWait, w.withTicket(0), w.withTicket(1)).hasOutcomes("final 2", "final 2")
			w.putBatch(shortWait, second...).hasOutcomes("pending", "pending") // the slots are free again
		})
	}
}

func TestOneClientLeavesOthersAQuarterOfTheWaitingTransactions(t *testing.T) {
	t.Parallel()
	w := newVersion3World(t)
	w.watch(httpapi.Limits{WaitingTxs: 4}).duringWait = func() {
		w.putBatch(shortWait, w.withTicket(3)).fails(api.CodeTooManyWaiters)

		body := strings.NewReader(putBatchBody(w.withTicket(4)))
		other, answer := httptest.NewRequest(http.MethodPut, httpapi.BasePath+"/transactions"+shortWait, body), httptest.NewRecorder()
		other.RemoteAddr = "127.0.0.2:1234"
		w.server.Handler().ServeHTTP(answer, other)
		w.read(answer).is(http.StatusOK, nil)
		w.Forge()
	}
	w.putBatch(longWait, w.withTicket(0), w.withTicket(1), w.withTicket(2)).hasOutcomes("final 2", "final 2", "final 2")
}

func TestAPutNeedsTheSlotsOfABatch(t *testing.T) {
	t.Parallel()
	for code, full := range map[string]bool{api.CodeTooManyWaiters: false, string(chain.RefusedPoolFull): true} {
		t.Run(code, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, httpapi.Options{Limits: httpapi.Limits{Batches: 1}})
			w.Full = full
			body := sequence(w.Transfer(1, 5))
			held, _ := announce(t, here, w.listen(t), len(body))

			w.putBatch("", w.Transfer(2, 5)).fails(code)
			if w.Pool(0, 1).Total > 0 {
				t.Error("the transaction was submitted")
			}

			if _, err := io.WriteString(held, body); err != nil {
				t.Fatal(err)
			}
			held.answer(t).is(http.StatusOK, nil)
			w.putBatch("", w.Transfer(2, 5)).hasOutcomes("pending")
		})
	}
}

// The code must not be one that tells a client that nothing was accepted.
func TestAWaitingPutEndsWithTheServer(t *testing.T) {
	t.Parallel()
	w := newVersion3World(t)
	w.watch(httpapi.Limits{}).duringWait = func() {
		if err := w.server.Shutdown(t.Context()); err != nil {
			t.Error(err)
		}
	}

	w.putBatch(longWait, w.withTicket(0)).fails(api.CodeShuttingDown)
}
