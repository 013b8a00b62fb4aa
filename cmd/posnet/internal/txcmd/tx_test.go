package txcmd_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/commands"
	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/hack/testing/proxytest"
)

// paidTo counts what a chain paid to its spare account, in POS.
func paidTo(t *testing.T, solo *httpapitest.Solo) uint64 {
	t.Helper()
	a, err := solo.Account(t.Context(), solo.Spare, false)
	if err != nil {
		t.Fatal(err)
	}
	return uint64(a.Balance) / 1_000_000
}

// beforeNote is the output of a command without the note on a new payee, which follows it on standard error.
func beforeNote(out string) []byte {
	answer, _, _ := strings.Cut(out, "posnet: note: ")
	return []byte(answer)
}

// byHand is for a chain that makes a block only when the test says so: a command then waits only if it has --wait.
func byHand(args []string) []string {
	hasOwnWay := func(arg string) bool { return arg == "--wait" || arg == "--parts" || arg == "show" }
	if args[0] != "tx" || slices.ContainsFunc(args, hasOwnWay) {
		return args
	}
	return slices.Insert(slices.Clone(args), 1, "--wait=false")
}

// exits checks the exit code of a command. One whose payment stays unknown asks until its time is over.
func exits(t *testing.T, code int, args ...string) string {
	t.Helper()
	switch code {
	case 1:
		t.Fatal("any mistake exits with 1: use fails, which requires a text too")
	case cli.ExitUnknown:
		args = append(slices.Clone(args), "--timeout", "2s")
	}

	out, err := clitest.Run(t, commands.New(), byHand(args)...)
	if got := exitCode(err); got != code {
		t.Fatalf("%v exits with %d, want %d: %v\n%s", args, got, code, err, out)
	}
	return out
}

// fails checks that a command exits with 1, and what it says.
func fails(t *testing.T, says string, args ...string) {
	t.Helper()
	out, err := clitest.Run(t, commands.New(), byHand(args)...)
	if got := exitCode(err); got != 1 {
		t.Fatalf("%v exits with %d, want 1: %v\n%s", args, got, err, out)
	}
	clitest.Shows(t, out+err.Error(), says)
}

func exitCode(err error) int {
	if exit, ok := errors.AsType[*cli.ExitError](err); ok {
		return exit.Code
	}
	if err != nil {
		return 1
	}
	return 0
}

// lossy passes requests on, and loses the answers to payments while on is set.
func lossy(t *testing.T, to string, on *bool) string {
	t.Helper()
	return proxytest.Start(t, to, func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
		if *on && r.Method == http.MethodPut {
			proxytest.DropResponse(r, forward)
		}
		forward.ServeHTTP(w, r)
	})
}

// The retry loop that a shop writes first pays once.
func TestAPaymentWithANameHappensOnceWhateverIsLost(t *testing.T) {
	t.Parallel()
	solo, direct, faucet := clitest.Served(t)
	solo.UpgradeToVersion4()
	lost := true
	node := lossy(t, direct, &lost)
	pay := []string{"tx", "transfer", solo.Spare.String(), "5", "--key-file", faucet, "--node", node, "--outbox", t.TempDir(), "--once", "order-4711"}
	sendsAndStaysUnknown(t, pay...)
	solo.Forge()
	lost = false
	for range 3 {
		clitest.Shows(t, exits(t, 0, pay...), "final")
	}
	solo.Forge()
	if got := paidTo(t, solo); got != 5 {
		t.Errorf("%d POS were paid, not 5", got)
	}
	pay[3] = "6"
	clitest.Refused(t, commands.New(), "its amount is 5 POS, not 6 POS", pay...)
}

func TestAPaymentGoesOnAtAnotherNode(t *testing.T) {
	t.Parallel()
	solo, url, faucet := clitest.Served(t)
	both := unanswered(t) + "," + url
	exits(t, 0, "tx", "transfer", solo.Spare.String(), "5", "--key-file", faucet, "--node", both, "--outbox", t.TempDir())
	solo.Forge()
	clitest.Shows(t, clitest.Must(t, commands.New(), "query", "account", solo.Spare.String(), "--node", both), "5 POS")
}

// unanswered is the address of a node that has ended.
func unanswered(t *testing.T) string {
	t.Helper()
	s := httptest.NewServer(http.NotFoundHandler())
	s.Close()
	return s.URL
}

func TestWithoutANodeOnlyANamedPaymentOrOneThatWasBegunMayHaveHappened(t *testing.T) {
	t.Parallel()
	solo, url, faucet := clitest.Served(t)
	solo.UpgradeToVersion4()
	box, dead := t.TempDir(), unanswered(t)
	pay := []string{"tx", "transfer", solo.Spare.String(), "5", "--key-file", faucet, "--outbox", box, "--timeout", "10ms", "--node"}
	fails(t, "no answer within --timeout", append(pay, dead)...)
	fails(t, "no answer within --timeout", "tx", "resume", "--outbox", box, "--timeout", "10ms", "--node", dead)
	pay[len(pay)-2] = "1m"
	exits(t, cli.ExitUnknown, append(pay, dead, "--once", "order-4711")...) // another machine may have paid it
	exits(t, 0, append(pay, url, "--once", "order-4711")...)
	exits(t, cli.ExitUnknown, "tx", "resume", "order-4711", "--outbox", box, "--node", dead)
}

func TestWhatWasBegunIsResumed(t *testing.T) {
	t.Parallel()
	solo, direct, faucet := clitest.Served(t)
	lost := true
	box := t.TempDir()
	node := lossy(t, direct, &lost)
	for range 3 { // each takes another nonce, although no answer showed which are used
		sendsAndStaysUnknown(t, "tx", "transfer", solo.Spare.String(), "5", "--key-file", faucet, "--node", node, "--outbox", box, "--insist")
	}
	lost = false
	solo.Forge()
	clitest.Shows(t, exits(t, 0, "tx", "resume", "--node", node, "--outbox", box, "--wait", "-o", "json"), `"nonce": 3`)
	if got := paidTo(t, solo); got != 15 {
		t.Errorf("%d POS were paid, not 15", got)
	}
	clitest.Shows(t, clitest.Must(t, commands.New(), "tx", "resume", "--node", node, "--outbox", box), "no payment is unfinished")
	if out := clitest.Must(t, commands.New(), "tx", "resume", "--node", node, "--outbox", box, "-o", "json"); out != "[]\n" {
		t.Errorf("after all are final: %s", out)
	}
}

func TestAnExpiredPaymentSaysSoByItsExitCode(t *testing.T) {
	t.Parallel()
	solo, node, faucet := clitest.Served(t)
	args := []string{"tx", "transfer", solo.Spare.String(), "5", "--key-file", faucet, "--node", node, "--outbox", t.TempDir(), "--once", "a", "-o", "json"}
	solo.UpgradeToVersion4()
	solo.Forge()
	var sent cli.Sent
	out := exits(t, cli.ExitPayAgain, append(args, "--valid-until", "1")...)
	if err := json.Unmarshal(beforeNote(out), &sent); err != nil || !sent.PayAgain || sent.Status != "expired" {
		t.Errorf("%+v, %v", sent, err)
	}
	exits(t, 0, args...)
	solo.Forge()
	if got := paidTo(t, solo); got != 5 {
		t.Errorf("%d POS were paid, not 5", got)
	}
}

func TestAPaymentThatWaitsIsCancelled(t *testing.T) {
	t.Parallel()
	solo, node, faucet := clitest.Served(t)
	solo.UpgradeToVersion4()
	remote := []string{"--key-file", faucet, "--node", node, "--outbox", t.TempDir()}
	exits(t, 0, append([]string{"tx", "transfer", solo.Spare.String(), "5", "--once", "a"}, remote...)...)
	exits(t, 0, append([]string{"tx", "cancel", "a"}, remote...)...)
	solo.Forge()
	for range 3 { // the retry loop that makes it must not continue after it was cancelled
		clitest.Refused(t, commands.New(), "payment a was cancelled and did not happen", append([]string{"tx", "transfer", solo.Spare.String(), "5", "--once", "a"}, remote...)...)
		solo.Forge()
	}
	clitest.Shows(t, exits(t, 0, append([]string{"tx", "cancel", "a"}, remote...)...), "cancelled")
	if got := paidTo(t, solo); got != 0 {
		t.Errorf("%d POS were paid although it was cancelled", got)
	}
}

// A command that waits learns from the outbox that another one has cancelled its payment.
func TestACancelledPaymentIsNotMadeByWhoWaitedForIt(t *testing.T) {
	t.Parallel()
	solo, node, faucet := clitest.Served(t)
	solo.UpgradeToVersion4()
	remote := []string{"--key-file", faucet, "--node", node, "--outbox", t.TempDir()}
	pay := append([]string{"tx", "transfer", solo.Spare.String(), "5", "--once", "a", "--wait"}, remote...)
	waited := make(chan error, 1)
	go func() {
		_, err := clitest.Run(t, commands.New(), pay...)
		waited <- err
	}()
	for solo.Status().Mempool.Transactions == 0 {
		runtime.Gosched()
	}
	exits(t, 0, append([]string{"tx", "cancel", "a"}, remote...)...)
	solo.Forge()
	if err := <-waited; err == nil || !strings.Contains(err.Error(), "was cancelled") {
		t.Errorf("who waited is told: %v", err)
	}
	clitest.Refused(t, commands.New(), "was cancelled", pay...)
	if got := paidTo(t, solo); got != 0 {
		t.Errorf("%d POS were paid although it was cancelled", got)
	}
}

func TestAPaymentThatHappenedCannotBeCancelled(t *testing.T) {
	t.Parallel()
	solo, direct, faucet := clitest.Served(t)
	solo.UpgradeToVersion4()
	lost := true
	node := lossy(t, direct, &lost)
	remote := []string{"--key-file", faucet, "--node", node, "--outbox", t.TempDir()}
	sendsAndStaysUnknown(t, append([]string{"tx", "transfer", solo.Spare.String(), "5", "--once", "a"}, remote...)...)
	solo.Forge()
	lost = false
	for range 2 {
		clitest.Refused(t, commands.New(), "cannot be cancelled", append([]string{"tx", "cancel", "a"}, remote...)...)
	}
	if got := paidTo(t, solo); got != 5 {
		t.Errorf("%d POS were paid, not 5", got)
	}
}

// Whatever a node or a proxy answers to the second request, the payment may have been taken at the first.
func TestAPaymentThatWasSentIsKeptWhateverIsAnsweredLater(t *testing.T) {
	t.Parallel()
	for _, code := range []int{http.StatusTooManyRequests, http.StatusServiceUnavailable, http.StatusGone, http.StatusForbidden, 0} {
		t.Run(fmt.Sprint(code), func(t *testing.T) {
			t.Parallel()
			solo, direct, faucet := clitest.Served(t)
			solo.UpgradeToVersion4()
			var answer atomic.Int64 // -1: that of the node; 0: none
			answer.Store(-1)
			node := proxytest.Start(t, direct, func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
				switch says := int(answer.Load()); {
				case says < 0:
					forward.ServeHTTP(w, r)
				case says == 0:
					proxytest.Drop()
				default:
					w.Header().Set("Content-Type", "application/json")
					w.WriteHeader(says)
					_, _ = fmt.Fprint(w, `{"error":{"code":"pruned","message":"not now"}}`)
				}
			})
			pay := []string{"tx", "transfer", solo.Spare.String(), "5", "--key-file", faucet, "--node", node, "--outbox", t.TempDir(), "--once", "a"}
			exits(t, 0, pay...)
			solo.Forge()
			answer.Store(int64(code))
			for range 2 {
				exits(t, cli.ExitUnknown, pay...)
			}
			answer.Store(-1)
			clitest.Shows(t, exits(t, 0, pay...), "final")
			solo.Forge()
			if got := paidTo(t, solo); got != 5 {
				t.Errorf("%d POS were paid, not 5", got)
			}
		})
	}
}

// between changes what a node answers, on its way to the command.
func between(t *testing.T, node string, change func(*http.Response) error) string {
	t.Helper()
	return proxytest.Start(t, node, nil, proxytest.AlterResponses(change))
}

func answerWith(r *http.Response, status int, body string) {
	_ = r.Body.Close()
	r.StatusCode, r.Body, r.ContentLength = status, io.NopCloser(strings.NewReader(body)), int64(len(body))
	r.Header.Set("Content-Length", fmt.Sprint(len(body)))
}

func TestARefusalThatWasNotTheNodesIsNoReasonToPayTwice(t *testing.T) {
	t.Parallel()
	solo, direct, faucet := clitest.Served(t)
	solo.UpgradeToVersion4()
	refusals := atomic.Int64{}
	node := between(t, direct, func(r *http.Response) error {
		if r.Request.Method == http.MethodPut && refusals.Add(1) <= 2 {
			answerWith(r, http.StatusBadRequest, `{"error":{"code":"bad_request","message":"so says the gateway"}}`)
		}
		return nil
	})
	pay := []string{"tx", "transfer", solo.Spare.String(), "5", "--key-file", faucet, "--node", node, "--outbox", t.TempDir(), "--once", "a"}
	sendsAndStaysUnknown(t, pay...) // the node has accepted it
	solo.Forge()
	clitest.Shows(t, exits(t, 0, pay...), "final")
	if got := paidTo(t, solo); got != 5 {
		t.Errorf("%d POS were paid, not 5", got)
	}
}

// A node that has just started may not know yet which nonces are used.
func TestANonceThatIsUsedIsAskedForAgain(t *testing.T) {
	t.Parallel()
	solo, direct, faucet := clitest.Served(t)
	behind := atomic.Bool{}
	node := between(t, direct, func(r *http.Response) error {
		if strings.Contains(r.Request.URL.Path, "/accounts/") && behind.CompareAndSwap(true, false) {
			body, err := io.ReadAll(r.Body)
			if err != nil {
				return err
			}
			old := strings.Replace(string(body), `"nextNonce":2`, `"nextNonce":1`, 1)
			if old == string(body) {
				t.Errorf("the account does not tell nonce 2: %s", body)
			}
			answerWith(r, http.StatusOK, old)
		}
		return nil
	})
	for range 2 { // equal payments, both of them wanted
		exits(t, 0, "tx", "transfer", solo.Spare.String(), "5", "--key-file", faucet, "--node", node, "--outbox", t.TempDir())
		solo.Forge()
		behind.Store(true)
	}
	if got := paidTo(t, solo); got != 10 {
		t.Errorf("%d POS were paid, not 10", got)
	}
}

func TestAnEqualPaymentIsRefusedWhileTheFirstIsPending(t *testing.T) {
	t.Parallel()
	solo, node, faucet := clitest.Served(t)
	pay := []string{"tx", "transfer", solo.Spare.String(), "5", "--key-file", faucet, "--node", node, "--outbox", t.TempDir()}
	exits(t, 0, pay...)
	exits(t, cli.ExitUnknown, pay...)
	exits(t, 0, append(pay, "--insist")...)
	solo.Forge()
	exits(t, 0, pay...)
	solo.Forge()
	if got := paidTo(t, solo); got != 15 {
		t.Errorf("%d POS were paid, not 15", got)
	}
}

func TestNothingIsPaidWhereItCannotBeKeptAsAsked(t *testing.T) {
	t.Parallel()
	solo, node, faucet := clitest.Served(t)
	file := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(file, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	pay := []string{"tx", "transfer", solo.Spare.String(), "5", "--key-file", faucet, "--node", node}
	clitest.Refused(t, commands.New(), "cannot be kept", append(pay, "--outbox", file)...)
	solo.Forge()
	if got := paidTo(t, solo); got != 0 {
		t.Errorf("%d POS were paid although nothing could be kept of it", got)
	}
}

func TestTransactionIsSentAndFollowed(t *testing.T) {
	t.Parallel()
	solo, url, faucet := clitest.Served(t)
	var out cli.Sent
	text := clitest.Must(t, commands.New(), "tx", "transfer", solo.Spare.String(), "1.5", "--key-file", faucet, "--memo", "hello", "--node", url, "-o", "json")
	if err := json.Unmarshal(beforeNote(text), &out); err != nil {
		t.Fatalf("%v: %s", err, text)
	}
	if out.Nonce != 1 || out.Fee != 1000 || out.Status != "pending" {
		t.Errorf("%+v", out)
	}
	clitest.Shows(t, clitest.Must(t, commands.New(), "query", "pool", "--node", url), "1 transaction waiting", "1.5 POS", `"hello"`)
	solo.Forge()
	clitest.Shows(t, clitest.Must(t, commands.New(), "query", "tx", out.ID.String(), "--node", url, "--wait"), "final", "1.5 POS")
	clitest.Shows(t, clitest.Must(t, commands.New(), "tx", "faucet", solo.Spare.String(), "2", "--key-file", faucet, "--node", url, "-o", "json"),
		`"nonce": 2`, "pending")
	clitest.Shows(t, clitest.Must(t, commands.New(), "tx", "stake", solo.Spare.String(), "25", "--key-file", faucet, "--fee", "0.5", "--node", url), "0.5 POS")
	clitest.Refused(t, commands.New(), "refused", "tx", "transfer", solo.Spare.String(), "5000000", "--key-file", faucet, "--node", url)
	clitest.Refused(t, commands.New(), "not an address", "tx", "transfer", "mum", "5", "--key-file", faucet, "--node", url)
	clitest.Refused(t, commands.New(), "not an amount", "tx", "transfer", solo.Spare.String(), "1e3", "--key-file", faucet, "--node", url)
	clitest.Refused(t, commands.New(), "--key-file", "tx", "transfer", solo.Spare.String(), "5", "--node", url)
}

func TestATransactionThatWaitsForOthersNamesThem(t *testing.T) {
	t.Parallel()
	solo, url, faucet := clitest.Served(t)
	var out cli.Sent
	text := clitest.Must(t, commands.New(), "tx", "transfer", solo.Spare.String(), "1", "--key-file", faucet, "--nonce", "3", "--node", url, "-o", "json")
	if err := json.Unmarshal(beforeNote(text), &out); err != nil || len(out.MissingNonces) != 2 {
		t.Fatalf("%v: %s", err, text)
	}
	const why = "2 missing transactions of the same account: send the one with --nonce 1 first"
	clitest.Shows(t, clitest.Must(t, commands.New(), "tx", "transfer", solo.Spare.String(), "2", "--key-file", faucet, "--nonce", "4", "--node", url), why)
	clitest.Shows(t, clitest.Must(t, commands.New(), "query", "tx", out.ID.String(), "--node", url), "pending", why)
	clitest.RefusedAtTimeout(t, commands.New, 100*time.Millisecond, "missing, with nonce 1, 2", "query", "tx", out.ID.String(), "--wait", "--node", url)
	clitest.Must(t, commands.New(), "tx", "transfer", solo.Spare.String(), "1", "--key-file", faucet, "--node", url)
	clitest.Shows(t, clitest.Must(t, commands.New(), "query", "tx", out.ID.String(), "--node", url),
		"1 missing transaction of the same account: send the one with --nonce 2 first")
}
