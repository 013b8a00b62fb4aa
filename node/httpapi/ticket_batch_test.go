package httpapi_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
)

// ticketsPath asks for tickets by their numbers, counted from the first.
func ticketsPath(account chain.Address, numbers ...uint64) string {
	digits := make([]string, len(numbers))
	for i, n := range numbers {
		digits[i] = fmt.Sprint(chain.FirstTicket + n)
	}
	return fmt.Sprintf("/accounts/%s/tickets?tickets=%s", account, strings.Join(digits, ","))
}

// hasUnused checks the unused tickets, by their numbers.
func (a answer) hasUnused(numbers ...uint64) {
	a.t.Helper()
	var out api.TicketBatch
	a.is(http.StatusOK, &out)
	for i := range out.Unused {
		out.Unused[i] -= chain.FirstTicket
	}
	if !slices.Equal(out.Unused, numbers) {
		a.t.Errorf("the tickets %d are unused, want %d", out.Unused, numbers)
	}
}

func TestTicketsThatAreNeitherUsedNorPendingAreListedInTheOrderAsked(t *testing.T) {
	t.Parallel()
	w := newVersion3World(t)
	w.Damage = true // a request that reads this block fails
	w.ForgeWith([][]byte{w.withTicket(1)})
	w.Damage = false
	w.Forge()
	w.putBatch("", w.withTicket(2)).hasOutcomes("pending")

	w.get(ticketsPath(w.Faucet.Public(), 3, 2, 1, 0, 3)).hasUnused(3, 0, 3)
	w.get(ticketsPath(w.Faucet.Public(), 1, 2)).hasUnused()
	w.get(strings.ReplaceAll(ticketsPath(w.Spare, 1, 2), ",", "%2C")).hasUnused(1, 2)
}

func TestTheRecordsOfTakenTicketsAreThoseOfSingleRequests(t *testing.T) {
	t.Parallel()
	w := newVersion3World(t)
	owner := chain.Address(w.Faucet.Public())
	w.ForgeWith([][]byte{w.withTicket(1)})
	w.putBatch("", w.withTicket(2)).hasOutcomes("pending")

	var batch struct {
		Account, Unused json.RawMessage
		Records         []json.RawMessage
	}
	w.get(ticketsPath(owner, 1, 2)).is(http.StatusOK, &batch)
	if len(batch.Records) != 0 {
		t.Errorf("got %d records without asking for them", len(batch.Records))
	}

	w.get(ticketsPath(owner, 0, 1, 2, 1)+"&records=true").is(http.StatusOK, &batch)
	if len(batch.Records) != 2 {
		t.Fatalf("got %d records, want those of the tickets 1 and 2", len(batch.Records))
	}
	for i, record := range batch.Records {
		alone := w.get(fmt.Sprintf("/accounts/%s/tickets/%d", owner, chain.FirstTicket+uint64(i)+1)).body
		if !bytes.Equal(record, bytes.TrimSpace(alone)) {
			t.Errorf("the record is\n%s, want\n%s", record, alone)
		}
	}
}

func TestTicketsComeWithTheAnswerAboutTheirAccount(t *testing.T) {
	t.Parallel()
	w, m := newMarket(t)
	for _, account := range []chain.Address{m.Acme.Address, m.Worker.Address, w.Validator.Public()} {
		var both struct{ Account, Unused json.RawMessage }
		w.get(ticketsPath(account, 0)).is(http.StatusOK, &both)
		if alone := bytes.TrimSpace(w.get("/accounts/" + account.String()).body); !bytes.Equal(both.Account, alone) {
			t.Errorf("the account is\n%s, want\n%s", both.Account, alone)
		}
	}
}

func TestNoTicketIsUnusedBeforeVersion3(t *testing.T) {
	t.Parallel()
	w := newWorld(t, httpapi.Options{})
	w.get(ticketsPath(w.Spare, 0)).hasUnused()
}

// payingNode gets a block with the faucet's first ticket just before it reads an account.
type payingNode struct{ *world }

func (p payingNode) Chain() httpapi.Chain { return p }

func (p payingNode) Account(ctx context.Context, address chain.Address, proof bool) (*api.Account, error) {
	p.ForgeWith([][]byte{p.withTicket(0)})
	return p.Solo.Account(ctx, address, proof)
}

func TestTicketsAreNeverOlderThanTheBalance(t *testing.T) {
	t.Parallel()
	w := newVersion3World(t)
	w.serveBackend(payingNode{w}, httpapi.Options{})
	w.get(ticketsPath(w.Faucet.Public(), 0, 1)).hasUnused(1)
}

func TestAListOfTicketsHasFrom1To256(t *testing.T) {
	t.Parallel()
	w := newVersion3World(t)
	most := make([]uint64, 256)
	w.get(ticketsPath(w.Spare, most...)).hasUnused(most...)

	one := ticketsPath(w.Spare, 0)
	for _, path := range []string{
		"/accounts/" + w.Spare.String() + "/tickets", ticketsPath(w.Spare), ticketsPath(w.Spare, make([]uint64, 257)...),
		one + ",", one + ",7", one + ",x", one + "&tickets=4503599627370497", ticketsPath(w.Spare, chain.FirstTicket),
		"/accounts/pos1x/tickets?tickets=4503599627370496",
	} {
		w.ask(http.MethodGet, httpapi.BasePath+path, "", false).fails(api.CodeBadParameter)
	}
}

func TestEvery32TicketsCountAsARequest(t *testing.T) {
	t.Parallel()
	w := newVersion3World(t)
	w.serve(httpapi.Options{Limits: httpapi.Limits{Rate: 0.001, Burst: 4}})
	for _, count := range []int{32, 33} {
		w.get(ticketsPath(w.Spare, make([]uint64, count)...)).is(http.StatusOK, nil)
	}
	w.get(ticketsPath(w.Spare, make([]uint64, 33)...)).fails(api.CodeRateLimited)
}
