package httpapi_test

import (
	"net/http"
	"reflect"
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

// checkProof fails unless the answer at a path is proven, and none of its falsifications is.
func checkProof[T any](w *world, path string, verify func(*T) error, falsifications map[string]func(*T)) {
	w.t.Helper()
	response := w.get(path + "?proof=true")
	read := func() *T {
		record := new(T)
		response.is(http.StatusOK, record)
		return record
	}

	if err := verify(read()); err != nil {
		w.t.Errorf("%s: %v", path, err)
	}
	for name, falsify := range falsifications {
		record := read()
		falsify(record)
		if verify(record) == nil {
			w.t.Errorf("%s is proven with %s", path, name)
		}
	}
}

func TestAProofCoversAllThatNeverChangesInAnAsset(t *testing.T) {
	t.Parallel()
	w, m := newMarket(t)
	terms := chain.IssuePayload(chain.Issue{Name: "GOLD", Decimals: 3, Limit: 9, Control: chain.ControlFreeze})
	w.Commit(w.Approve(chain.Tx{Kind: chain.TxIssue, Payload: terms, Memo: []byte("not backed")}, m.Bank.Own()))
	set := w.set(w.Tip())

	verify := func(a *api.Asset) error { return client.VerifyAsset(w.GenesisHash(), set, a) }
	checkProof(w, "/assets/GOLD.12.0", verify, map[string]func(*api.Asset){
		"another name":    func(a *api.Asset) { a.Asset = httpapitest.Euro },
		"another number":  func(a *api.Asset) { a.Number++ },
		"another issuer":  func(a *api.Asset) { a.Issuer = m.Stranger.Address },
		"other decimals":  func(a *api.Asset) { a.Decimals++ },
		"another limit":   func(a *api.Asset) { a.Limit++ },
		"another control": func(a *api.Asset) { a.Control = api.ControlNone },
		"no proof":        func(a *api.Asset) { a.Proof = nil },
		"a split description": func(a *api.Asset) {
			a.About = "not "
			a.AboutHex = []byte("backed")
		},
	})
}

func TestAProofShowsWhetherATicketIsUsed(t *testing.T) {
	t.Parallel()
	w, m := newMarket(t)
	set := w.set(w.Tip())

	verify := func(ticket *api.Ticket) error { return client.VerifyTicket(w.GenesisHash(), set, ticket) }
	checkProof(w, ticketPath(m.Acme.Address, chain.FirstTicket), verify, map[string]func(*api.Ticket){
		"another id":     func(ticket *api.Ticket) { ticket.UsedBy.Id[0]++ },
		"another height": func(ticket *api.Ticket) { ticket.UsedBy.Height++ },
		"another ticket": func(ticket *api.Ticket) { ticket.Ticket++ },
		"no record": func(ticket *api.Ticket) {
			ticket.Status = api.TicketUnused
			ticket.UsedBy = nil
			ticket.Proof.Value = nil
		},
	})
	checkProof(w, ticketPath(m.Mill.Address, chain.FirstTicket), verify, map[string]func(*api.Ticket){
		"another account": func(ticket *api.Ticket) { ticket.Account = m.Acme.Address },
		"a later height":  func(ticket *api.Ticket) { ticket.Height++ },
		"another status":  func(ticket *api.Ticket) { ticket.Status = api.TicketUsed },
	})
}

func TestAProofShowsTheCurrentKeysOfAnAccount(t *testing.T) {
	t.Parallel()
	w, m := newMarket(t)
	path := "/accounts/" + m.Acme.Address.String()
	var earlier api.Account
	w.get(path+"?proof=true").is(http.StatusOK, &earlier)
	w.Forge()
	set := w.set(w.Tip())

	verify := func(a *api.Account) error {
		proven, err := client.VerifyKeys(w.GenesisHash(), set, a)
		if err == nil && !reflect.DeepEqual(proven, a.Keys) {
			t.Errorf("the proof shows %+v, and the answer %+v", proven, a.Keys)
		}
		return err
	}
	checkProof(w, "/accounts/"+m.Mill.Address.String(), verify, nil)
	checkProof(w, path, verify, map[string]func(*api.Account){
		"no proof of the keys": func(a *api.Account) { a.KeysProof = nil },
		"an earlier proof":     func(a *api.Account) { a.KeysProof = earlier.KeysProof },
	})
}

func TestAHoldingIsWhatItsProofsShow(t *testing.T) {
	t.Parallel()
	w, m := newMarket(t)
	read := func(party httpapitest.Party, asset string) *api.Account {
		a := new(api.Account)
		w.get("/accounts/"+party.Address.String()+"?proof=true&asset="+asset).is(http.StatusOK, a)
		return a
	}
	earlier := read(m.Acme, httpapitest.Euro)
	w.Forge()
	set := w.set(w.Tip())
	verifier, err := client.NewVerifier(w.GenesisHash(), nil)
	if err != nil {
		t.Fatal(err)
	}

	for _, party := range []httpapitest.Party{m.Acme, m.Mill, m.Bank, m.Alice} { // a holder, frozen, the issuer, no record
		a := read(party, httpapitest.Euro)
		want := *a.Holding
		a.Holding.Amount, a.Holding.Decimals, a.Holding.Frozen = 7, 0, !want.Frozen
		if got, err := verifier.VerifyHolding(set, a, httpapitest.Euro); err != nil || *got != want {
			t.Errorf("got %+v, %v; want %+v", got, err, want)
		}
	}

	for name, falsify := range map[string]func(*api.Account){
		"no holding":        func(a *api.Account) { a.Holding = nil },
		"no value":          func(a *api.Account) { a.Holding.Proof.Value = nil },
		"another value":     func(a *api.Account) { a.Holding.Proof.Value[2]++ },
		"another account":   func(a *api.Account) { a.Holding = read(m.Worker, httpapitest.Euro).Holding },
		"a lookalike":       func(a *api.Account) { a.Holding = read(m.Acme, httpapitest.Lookalike).Holding },
		"an earlier height": func(a *api.Account) { a.Holding = earlier.Holding },
		"no asset":          func(a *api.Account) { a.Holding.AssetProof = nil },
	} {
		a := read(m.Acme, httpapitest.Euro)
		falsify(a)
		if _, err := verifier.VerifyHolding(set, a, httpapitest.Euro); err == nil {
			t.Errorf("a holding is proven with %s", name)
		}
	}
	if _, err := verifier.VerifyHolding(set, read(m.Acme, httpapitest.Euro), "GOLD.3.0"); err == nil {
		t.Error("a holding is proven under another name")
	}

	path := "/accounts/" + m.Acme.Address.String() + "?asset="
	w.get(path + "EURB").fails(api.CodeBadParameter)
	w.get(path + "GOLD.3.0").fails(api.CodeAssetNotFound)
	w.get(path + "EURB.99.0&proof=true").fails(api.CodeAssetNotFound)
}
