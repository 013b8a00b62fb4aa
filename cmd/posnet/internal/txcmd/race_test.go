package txcmd_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/commands"
	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/hack/testing/proxytest"
	"github.com/posnet/posnet/internal/pay/outbox"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/settlement"
)

// storeWithNonce stores a transaction with an ordinary nonce under the name "a", as releases up to 0.10.0 could.
func storeWithNonce(t *testing.T, solo *httpapitest.Solo, dir string, state settlement.State, raw []byte) {
	t.Helper()
	tx, err := settlement.Verify(solo.GenesisHash(), raw)
	if err != nil {
		t.Fatal(err)
	}
	entry := outbox.New("a", solo.GenesisHash(), tx, raw)
	entry.State = state

	box, _ := outbox.At(dir)
	if err := errors.Join(box.Create(), box.Put(entry)); err != nil {
		t.Fatal(err)
	}
}

// outboxWithNonce returns an outbox in which the name "a" pays 5 POS from the faucet to the spare account, with nonce 1.
func outboxWithNonce(t *testing.T, solo *httpapitest.Solo, state settlement.State) string {
	t.Helper()
	dir := t.TempDir()
	tx := chain.Tx{Kind: chain.TxTransfer, Nonce: 1, To: solo.Spare, Amount: 5 * chain.UnitsPerPOS, Fee: 1000, ValidUntil: 1000}
	storeWithNonce(t, solo, dir, state, solo.Sign(solo.Faucet, tx))
	return dir
}

// setNodeHeaders makes an answer that of a node of this chain.
func setNodeHeaders(w http.ResponseWriter, genesis chain.Hash) {
	w.Header().Set(api.HeaderGenesisHash, genesis.String())
	w.Header().Set(api.HeaderLosses, "0")
}

func refuseAsALaggingNode(w http.ResponseWriter, genesis chain.Hash) {
	setNodeHeaders(w, genesis)
	w.WriteHeader(http.StatusUnprocessableEntity)
	fmt.Fprint(w, `{"error":{"code":"insufficient_balance","message":"it has 0 POS"}}`)
}

func TestARefusalIsNotStoredForAPaymentThatAnotherCommandHasSent(t *testing.T) {
	t.Parallel()
	solo, node, faucet := clitest.Served(t)
	remote := []string{"--key-file", faucet, "--outbox", outboxWithNonce(t, solo, settlement.Refused), "--node"}
	pay := slices.Concat([]string{"tx", "transfer", solo.Spare.String(), "5", "--once", "a"}, remote)

	// The second command starts while the first one waits for its refusal, and never learns that it was accepted.
	started, accepted := make(chan struct{}), make(chan struct{})
	start, accept := sync.OnceFunc(func() { close(started) }), sync.OnceFunc(func() { close(accepted) })
	lossy := proxytest.Start(t, node, func(w http.ResponseWriter, r *http.Request, pass http.Handler) {
		defer start()
		if r.Method != http.MethodPut {
			pass.ServeHTTP(w, r)
			return
		}
		pass.ServeHTTP(httptest.NewRecorder(), r)
		accept()
		w.WriteHeader(http.StatusConflict)
		fmt.Fprint(w, `{"error":{"code":"bad_request","message":"so says the gateway"}}`)
	})
	var second sync.WaitGroup
	var once sync.Once
	lagging := proxytest.Start(t, node, func(w http.ResponseWriter, r *http.Request, pass http.Handler) {
		if r.Method != http.MethodPut {
			pass.ServeHTTP(w, r)
			return
		}
		once.Do(func() {
			second.Go(func() { _, _ = clitest.Run(t, commands.New(), slices.Concat(pay, []string{lossy})...) })
		})
		<-started
		select { // a command that does not wait for the lock gets this far
		case <-accepted:
		case <-time.After(300 * time.Millisecond):
		}
		refuseAsALaggingNode(w, solo.GenesisHash())
	})

	_, _ = clitest.Run(t, commands.New(), slices.Concat(pay, []string{lagging})...)
	second.Wait()
	solo.Forge()
	exits(t, cli.ExitUnknown, slices.Concat(pay, []string{lagging})...)
	clitest.Refused(t, commands.New(), "cannot be cancelled", slices.Concat([]string{"tx", "cancel", "a"}, remote, []string{node})...)
}

func TestARefusalAfterAProxysErrorProvesNothing(t *testing.T) {
	t.Parallel()
	solo, node, faucet := clitest.Served(t)
	var forwarded atomic.Bool
	proxy := proxytest.Start(t, node, func(w http.ResponseWriter, r *http.Request, pass http.Handler) {
		switch {
		case r.Method == http.MethodPut:
			pass.ServeHTTP(httptest.NewRecorder(), r)
			forwarded.Store(true)
			http.Error(w, "<html>", http.StatusBadRequest)
		case forwarded.Load() && strings.Contains(r.URL.Path, "/transaction"):
			refuseAsALaggingNode(w, solo.GenesisHash())
		default:
			pass.ServeHTTP(w, r)
		}
	})
	sendsAndStaysUnknown(t, "tx", "transfer", solo.Spare.String(), "5", "--key-file", faucet, "--outbox", t.TempDir(), "--node", proxy)
}

func TestAProgramsPaymentThatExpiresIsNotReportedAsCancelled(t *testing.T) {
	t.Parallel()
	solo, node, faucet := clitest.Served(t)
	behindAGap := chain.Tx{Kind: chain.TxTransfer, Nonce: 2, To: solo.Spare, Amount: 5, Fee: 1000, ValidUntil: 1}
	id, err := solo.Submit(t.Context(), solo.Sign(solo.Faucet, behindAGap))
	if err != nil {
		t.Fatal(err)
	}

	cancel := []string{"tx", "cancel", id.String(), "--key-file", faucet, "--outbox", t.TempDir(), "--node", node}
	exits(t, 0, cancel...)
	solo.Forge()
	clitest.Refused(t, commands.New(), "may sign the payment again", cancel...)
}

func TestCancellingSparesAnOrderThatOnlyAnotherNodeHas(t *testing.T) {
	t.Parallel()
	solo, node, faucet := clitest.Served(t)
	remote := []string{"--key-file", faucet, "--outbox", outboxWithNonce(t, solo, settlement.Signed), "--node"}
	keeping := proxytest.Start(t, node, func(w http.ResponseWriter, r *http.Request, pass http.Handler) {
		if r.Method != http.MethodPut {
			pass.ServeHTTP(w, r)
			return
		}
		setNodeHeaders(w, solo.GenesisHash())
		_ = json.NewEncoder(w).Encode(map[string]string{"id": path.Base(r.URL.Path), "status": "pending"})
	})

	exits(t, 0, slices.Concat([]string{"tx", "transfer", solo.Spare.String(), "7"}, remote, []string{keeping})...)
	exits(t, 0, slices.Concat([]string{"tx", "cancel", "a"}, remote, []string{node})...)
	solo.Forge()
	if got := paidTo(t, solo); got != 7 {
		t.Errorf("%d POS were paid, not the 7 of the second order", got)
	}
}
