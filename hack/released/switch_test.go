package released

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/hack/testing/process"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	apiclient "github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/settlement"
)

// startUpdated returns a world that the release has begun with protocol version 3, and whose validator is updated since.
func (r release) startUpdated(t *testing.T, accounts int) *world {
	t.Helper()
	w := startWorld(t, r.posnet, accounts)
	w.update(t)
	return w
}

// update restarts the validator with the current program.
func (w *world) update(t *testing.T) {
	t.Helper()
	w.validator.Kill()
	install(t, w.Program, os.Getenv("POSNET"))
	w.Start(w.validator)
	w.reach(w.validator, 1)
}

// install makes a path stand for a program.
func install(t *testing.T, path, program string) {
	t.Helper()
	must(t, os.RemoveAll(path))
	must(t, os.Symlink(program, path))
}

// askForVersion4 tells the running validator to switch as soon as it can.
func (w *world) askForVersion4() error {
	draft := filepath.Join(w.Dir, "upgrade")
	if err := os.WriteFile(draft, []byte("4@1"), 0o600); err != nil {
		return err
	}
	return os.Rename(draft, filepath.Join(w.liveDir, "upgrade"))
}

func (w *world) switchToVersion4(t *testing.T) {
	t.Helper()
	must(t, w.askForVersion4())
	w.Until(process.Patience, "the chain has version 4", func(context.Context) error {
		if version := w.account(t, w.payers[0].Public()).Protocol; version < chain.Version4 {
			return fmt.Errorf("it has version %d", version)
		}
		return nil
	})
}

func (w *world) account(t *testing.T, address chain.Address) (account api.Account) {
	t.Helper()
	must(t, w.ask(w.validator, http.MethodGet, "/accounts/"+address.String(), nil, &account))
	return account
}

func (w *world) name(text string) httpapitest.Name {
	return httpapitest.Name{Genesis: w.genesis, Text: text}
}

// put signs a transaction as a client of protocol version 4 would, and returns its outcome.
func (w *world) put(t *testing.T, from keys.PrivateKey, tx chain.Tx) (outcome api.Outcome) {
	t.Helper()
	tx.From = from.Public()
	sender := w.account(t, tx.From)
	tx.ValidUntil = apiclient.Expiry(&sender)
	tx.Fee = apiclient.Fee(&sender) * settlement.WeightFor(&tx, tx.From)
	raw, err := settlement.SignWithKey(w.genesis, &tx, from)
	must(t, err)

	body, err := json.Marshal(api.CreateRequest{Transaction: new(hex.EncodeToString(raw))})
	must(t, err)
	must(t, w.ask(w.validator, http.MethodPut, "/transactions/"+tx.ID().String()+"?wait=final", body, &outcome))
	return outcome
}

// commit is [world.put] for a transaction that must become final.
func (w *world) commit(t *testing.T, from keys.PrivateKey, tx chain.Tx) *api.Transaction {
	t.Helper()
	outcome := w.put(t, from, tx)
	if outcome.Status != api.OutcomeFinal {
		t.Fatalf("the transaction is %+v, want final", outcome)
	}
	return outcome.Transaction
}

func TestReleasedClientsAndProtocolVersion4(t *testing.T) {
	r := lastRelease(t)
	clients := slices.Collect(maps.Values(r.clients(t))) // it builds them
	t.Run("they keep paying across the switch", func(t *testing.T) { r.payAcrossTheSwitch(t, clients) })
	t.Run("they never repeat what a name has paid", func(t *testing.T) { r.meetVersion4(t, clients) })
	t.Run("they say why a stored payment has lost its invoice", func(t *testing.T) { r.loseTheInvoice(t, clients) })
}

func (r release) payAcrossTheSwitch(t *testing.T, clients []client) {
	w := r.startUpdated(t, len(clients))

	// The last client to make its first payment asks for the switch, so it meets payments that are under way.
	var begun atomic.Int64
	var payers sync.WaitGroup
	for i, c := range clients {
		payers.Go(func() {
			t.Run(c.language, func(t *testing.T) {
				tr := &trial{t: t, form: withTicket}
				tr.prepare(t, w, w.payers[i])
				payRent(t, w, tr.user(c, tr.outbox), func() {
					if begun.Add(1) == int64(len(clients)) {
						must(t, w.askForVersion4())
					}
				})
			})
		})
	}
	payers.Wait()
}

// payRent pays one memo under new names until it has done so twice on version 4, and then repeats the first and the last.
func payRent(t *testing.T, w *world, u *user, afterFirst func()) {
	pay := func(month int) {
		t.Helper()
		u.name = fmt.Sprint("rent-", month)
		if told := u.pay(); told.Result != "paid" {
			t.Fatalf("%s is %s, want paid", u.name, told.Result)
		}
	}
	func() {
		defer afterFirst() // also after a failure, or the other clients would pay for ever
		pay(1)
	}()

	months := 1
	for onVersion4 := 0; onVersion4 < 2; {
		if w.account(t, u.account()).Protocol >= chain.Version4 {
			onVersion4++
		}
		months++
		pay(months)
	}
	pay(1)
	pay(months)

	if got := len(u.history()); got != months {
		t.Errorf("the account has sent %d transactions, want %d", got, months)
	}
}
