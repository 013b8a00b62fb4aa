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

// switching is a world that the release has begun with protocol version 3, and whose validator is updated since. It
// has no node that is cut off.
type switching struct {
	*world
	liveDir string
}

func (r release) startSwitching(t *testing.T, accounts int) *switching {
	t.Helper()
	s := &switching{world: new(world), liveDir: t.TempDir()}
	funding := s.fund(t, accounts)

	program := filepath.Join(t.TempDir(), "posnet")
	install(t, program, r.posnet)
	s.Network = process.NewNetwork(t, process.Config{
		Program: program, Validators: 1, GenesisFlags: append(funding, "--max-idle", "1s"),
		NodeFlags: []string{"--log-level", "warn", "--api-rate", "-1", "--live-dir", s.liveDir},
	})
	s.validator = s.Nodes[0]
	s.Start(s.validator)
	s.genesis = s.reach(s.validator, 1).GenesisHash

	s.validator.Kill()
	install(t, program, os.Getenv("POSNET"))
	s.Start(s.validator)
	s.reach(s.validator, 1)
	return s
}

// install makes a path stand for a program.
func install(t *testing.T, path, program string) {
	t.Helper()
	must(t, os.RemoveAll(path))
	must(t, os.Symlink(program, path))
}

// askForVersion4 tells the running validator to switch as soon as it can.
func (s *switching) askForVersion4() error {
	draft := filepath.Join(s.Dir, "upgrade")
	if err := os.WriteFile(draft, []byte("4@1"), 0o600); err != nil {
		return err
	}
	return os.Rename(draft, filepath.Join(s.liveDir, "upgrade"))
}

func (s *switching) switchToVersion4(t *testing.T) {
	t.Helper()
	must(t, s.askForVersion4())
	s.Until(process.Patience, "the chain has version 4", func(context.Context) error {
		if version := s.account(t, s.payers[0].Public()).Protocol; version < chain.Version4 {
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
	s := r.startSwitching(t, len(clients))

	// The last client to make its first payment asks for the switch, so it meets payments that are under way.
	var begun atomic.Int64
	var payers sync.WaitGroup
	for i, c := range clients {
		payers.Go(func() {
			t.Run(c.language, func(t *testing.T) {
				tr := &trial{t: t, form: withTicket}
				tr.prepare(t, s.world, s.payers[i])
				payRent(t, s, tr.user(c, tr.outbox), func() {
					if begun.Add(1) == int64(len(clients)) {
						must(t, s.askForVersion4())
					}
				})
			})
		})
	}
	payers.Wait()
}

// payRent pays one memo under new names until it has done so twice on version 4, and then repeats the first and the last.
func payRent(t *testing.T, s *switching, u *user, afterFirst func()) {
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
		if s.account(t, u.account()).Protocol >= chain.Version4 {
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
