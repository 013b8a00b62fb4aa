package httpapi_test

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
)

const putBatchPath = httpapi.BasePath + "/transactions"

func putBatchBody(raws ...[]byte) string {
	items := make([]string, len(raws))
	for i, raw := range raws {
		items[i] = fmt.Sprintf(`"%x"`, raw)
	}
	return `{"transactions":[` + strings.Join(items, ",") + `]}`
}

func (w *world) putBatch(query string, raws ...[]byte) answer {
	w.t.Helper()
	return w.ask(http.MethodPut, putBatchPath+query, putBatchBody(raws...), true)
}

// hasOutcomes checks the outcomes of a batch, which are written as "pending", "final 7" or "refused expired".
func (a answer) hasOutcomes(want ...string) api.BatchOutcomes {
	a.t.Helper()
	var out api.BatchOutcomes
	a.is(http.StatusOK, &out)

	var got []string
	for _, o := range out.Outcomes {
		text := strings.TrimSpace(o.Status + " " + o.Code)
		if o.Height > 0 {
			text += fmt.Sprintf(" %d", o.Height)
		}
		if (o.Message != "") != (o.Status == api.OutcomeRefused) {
			a.t.Errorf("%s has the message %q", text, o.Message)
		}
		got = append(got, text)
	}
	if !slices.Equal(got, want) {
		a.t.Fatalf("the outcomes are %q, want %q", got, want)
	}
	return out
}

// withTicket is a transfer of the faucet with ticket number n, counted from the first.
func (w *world) withTicket(n uint64, changes ...func(*chain.Tx)) []byte {
	tx := chain.Tx{Kind: chain.TxTransfer, Nonce: chain.FirstTicket + n, To: w.Spare, Amount: 5, Fee: 1000, ValidUntil: 1000}
	for _, change := range changes {
		change(&tx)
	}
	return w.Sign(w.Faucet, tx)
}

func otherAmount(tx *chain.Tx) { tx.Amount++ }
func higherFee(tx *chain.Tx)   { tx.Fee *= 2 }
func tooMuch(tx *chain.Tx)     { tx.Amount = 5000 * chain.UnitsPerPOS }

func withWrongSignature(raw []byte) []byte {
	forged := bytes.Clone(raw)
	forged[len(forged)-40] ^= 1
	return forged
}

func TestEachTransactionOfAPutHasItsOwnOutcome(t *testing.T) {
	t.Parallel()
	w := newVersion3World(t)
	deal := httpapitest.Deal(chain.Part{From: w.Faucet.Public(), To: w.Spare, Amount: 1})
	deal.Nonce = chain.FirstTicket + 100
	approved := w.Approve(deal, httpapitest.Signer{Key: w.Faucet})
	w.Commit(w.withTicket(0), w.Transfer(1, 5), approved)
	w.putBatch("", w.withTicket(1)).hasOutcomes("pending")

	var raws [][]byte
	var want []string
	for _, c := range []struct {
		raw     []byte
		outcome string
	}{
		{w.withTicket(0), "final 2"},
		{approved, "final 2"},
		{w.Transfer(1, 5), "final 2"},
		{w.withTicket(1), "pending"},
		{[]byte("no transaction"), "refused malformed"},
		{w.withTicket(2), "pending"},
		{w.Transfer(2, 5), "pending"},
		{w.withTicket(0, otherAmount), "refused bad_nonce"},
		{w.Transfer(1, 6), "refused bad_nonce"},
		{w.withTicket(1, otherAmount), "refused fee_too_low"},
		{w.withTicket(3, tooMuch), "refused insufficient_balance"},
		{w.withTicket(4, func(tx *chain.Tx) { tx.ValidUntil = 1 }), "refused expired"},
		{withWrongSignature(w.withTicket(5)), "refused wrong_signature"},
		{[]byte{}, "refused malformed"},
	} {
		raws, want = append(raws, c.raw), append(want, c.outcome)
	}

	out := w.putBatch("", raws...).hasOutcomes(want...)
	if out.Height != 2 || out.Delay != "" {
		t.Errorf("height %d and delay %q, want 2 and none", out.Height, out.Delay)
	}
	for i, o := range out.Outcomes {
		undecodable := o.Code == string(chain.RefusedMalformed)
		if (o.Id == nil) != undecodable || o.Id != nil && o.Id.String() != idOf(raws[i]) {
			t.Errorf("outcome %d has the id %v", i, o.Id)
		}
	}
}

func TestAnItemThatIsNotHexadecimalKeepsNoOtherBack(t *testing.T) {
	t.Parallel()
	w := newVersion3World(t)
	body := fmt.Sprintf(`{"transactions": ["xy", "%X", "abc"]}`, w.withTicket(0))

	out := w.ask(http.MethodPut, putBatchPath, body, false).hasOutcomes("refused malformed", "pending", "refused malformed")
	if message := out.Outcomes[0].Message; !strings.Contains(message, "hexadecimal") {
		t.Errorf("the message is %q", message)
	}
}

func TestTheSameTransactionSeveralTimesHasOneOutcome(t *testing.T) {
	t.Parallel()
	w := newVersion3World(t)
	good, forged := w.withTicket(0), withWrongSignature(w.withTicket(1))
	const wrong = "refused wrong_signature"

	w.putBatch("", good, good, good, good).hasOutcomes("pending", "pending", "pending", "pending")
	w.putBatch("", forged, forged, forged).hasOutcomes(wrong, wrong, wrong) // the pool calls the third a duplicate
	w.putBatch("", forged, w.withTicket(1)).hasOutcomes("pending", "pending")
	if waiting := w.Pool(0, 1).Total; waiting != 2 {
		t.Errorf("%d transactions wait, want 2", waiting)
	}

	w.Forge()
	w.putBatch("", good, good, good).hasOutcomes("final 2", "final 2", "final 2")
}

func TestOnlyATicketIsFinalInAPutWithoutItsBlock(t *testing.T) {
	t.Parallel()
	w := newVersion3World(t)
	expiring := w.ticketTransfer(5, 1000)
	w.Damage = true // a request that reads this block fails
	w.ForgeWith([][]byte{expiring, w.Transfer(1, 5)})
	w.Damage = false
	tip := w.Forge()
	w.putBatch("", expiring).hasOutcomes("final 2")

	w.Prune(tip)
	w.putBatch("", expiring, w.Transfer(1, 5)).hasOutcomes("final 2", "refused bad_nonce")
}

// overtakenBatch is a node that gets a block with the first transaction of a batch while its pool checks that.
type overtakenBatch struct{ *world }

func (o overtakenBatch) Chain() httpapi.Chain { return o }

func (o overtakenBatch) SubmitAll(ctx context.Context, raws [][]byte) []httpapi.Submitted {
	o.ForgeWith(raws[:1])
	results := o.Solo.SubmitAll(ctx, raws)
	results[0].Err = chain.Refuse(chain.RefusedNotAgreed, "the block has also changed the keys")
	return results
}

func TestATransactionThatBecomesFinalDuringAPutIsNotRefused(t *testing.T) {
	t.Parallel()
	w := newVersion3World(t)
	w.serveBackend(overtakenBatch{w}, httpapi.Options{})
	w.putBatch("", w.withTicket(0), w.withTicket(1)).hasOutcomes("final 2", "pending")
	w.putBatch("", w.Transfer(1, 5)).hasOutcomes("final 3")
}

func TestAPutThatCannotBeReadSubmitsNothing(t *testing.T) {
	t.Parallel()
	w := newVersion3World(t)
	w.serve(httpapi.Options{Limits: httpapi.Limits{Batch: 512 << 10}})
	raw := w.withTicket(0)
	good := putBatchBody(raw)

	for name, c := range map[string]struct{ query, body, code string }{
		"no body":                 {"", "", api.CodeBadRequest},
		"no list":                 {"", `{}`, api.CodeBadRequest},
		"an empty list":           {"", putBatchBody(), api.CodeBadRequest},
		"half a body":             {"", good[:len(good)-1], api.CodeBadRequest},
		"something after it":      {"", good + "{}", api.CodeBadRequest},
		"a number":                {"", fmt.Sprintf(`{"transactions":["%x",7]}`, raw), api.CodeBadRequest},
		"another field":           {"", fmt.Sprintf(`{"transactions":["%x"],"wait":true}`, raw), api.CodeBadRequest},
		"too many":                {"", putBatchBody(slices.Repeat([][]byte{raw}, 1001)...), api.CodeBodyTooLarge},
		"too large":               {"", putBatchBody(raw, make([]byte, 256<<10)), api.CodeBodyTooLarge},
		"another wait":            {"?wait=yes", good, api.CodeBadParameter},
		"too long a wait":         {"?wait=final&timeout=61s", good, api.CodeBadParameter},
		"a timeout, and not wait": {"?timeout=1s", good, api.CodeBadParameter},
	} {
		w.ask(http.MethodPut, putBatchPath+c.query, c.body, false).fails(c.code)
		if w.Pool(0, 1).Total > 0 {
			t.Fatalf("%s: the transaction was submitted", name)
		}
	}

	w.putBatch("", slices.Repeat([][]byte{raw}, 1000)...).hasOutcomes(slices.Repeat([]string{"pending"}, 1000)...)
}

func TestAPutCountsForItsTransactionsBeforeItSubmitsThem(t *testing.T) {
	t.Parallel()
	w := newVersion3World(t)
	w.serve(httpapi.Options{Limits: httpapi.Limits{Rate: 0.001, Burst: 3}})
	filler := slices.Repeat([][]byte{{0}}, 63)

	w.putBatch("", append(filler, w.withTicket(0))...).is(http.StatusOK, nil) // as two requests
	w.putBatch("", append(filler, w.withTicket(1))...).fails(api.CodeRateLimited)
	if waiting := w.Pool(0, 1).Total; waiting != 1 {
		t.Errorf("%d transactions wait, want only the first", waiting)
	}
}

func TestWrongSignaturesAndBlocksOfAPutAreCountedAfterwards(t *testing.T) {
	t.Parallel()
	w := newVersion3World(t)
	w.Commit(w.Transfer(1, 5))
	w.Commit(w.Transfer(2, 5))
	w.serve(httpapi.Options{Limits: httpapi.Limits{Rate: 0.001, Burst: 4}})

	// One request, one wrong signature and two blocks.
	w.putBatch("", withWrongSignature(w.withTicket(0)), w.Transfer(1, 5), w.Transfer(2, 5)).
		hasOutcomes("refused wrong_signature", "final 2", "final 3")
	w.get("/status").fails(api.CodeRateLimited)
}

// isolatedNode accepts no transactions.
type isolatedNode struct{ *httpapitest.Solo }

func (n isolatedNode) Chain() httpapi.Chain { return n }

func (isolatedNode) SubmitAll(_ context.Context, raws [][]byte) []httpapi.Submitted {
	return slices.Repeat([]httpapi.Submitted{{Err: httpapi.ErrUnavailable}}, len(raws))
}

func TestANodeThatAcceptsNothingRefusesNoTransactionOfAPut(t *testing.T) {
	t.Parallel()
	w := newVersion3World(t)
	w.serveBackend(isolatedNode{w.Solo}, httpapi.Options{})
	if e := w.putBatch("", w.withTicket(0)).fails(api.CodeUnavailable); e.Details != nil {
		t.Errorf("the details are %v", e.Details)
	}
}
