package explorer_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/explorer"
	"github.com/posnet/posnet/node/httpapi"
)

// Name replaces the names of the world's accounts.
func (w *world) Name(t *testing.T, byAddress map[chain.Address]string) {
	t.Helper()
	var file strings.Builder
	for address, name := range byAddress {
		fmt.Fprintln(&file, address, name)
	}
	names, err := explorer.ParseNames(file.String())
	if err != nil {
		t.Fatal(err)
	}
	w.names.Store(names)
}

func TestAnInvalidLineOfNamesLeavesTheOthers(t *testing.T) {
	t.Parallel()
	shop, bank := chain.Address{1}, chain.Address{2}
	for line, want := range map[string]struct{ name, err string }{
		"SHOP\t Müller  &  Söhne #2 ":     {name: "Müller & Söhne #2"},
		"SHOP " + strings.Repeat("ü", 48): {name: strings.Repeat("ü", 48)},
		"SHOP Old\nSHOP New":              {name: "New"},
		"  # SHOP Closed":                 {},
		"SHOP":                            {err: "line 2: the name is missing"},
		"Shop SHOP":                       {err: `line 2: "Shop" is not an address`},
		"SHOP " + strings.Repeat("x", 49): {err: "line 2: a name has at most 48"},
		"SHOP M\xfcller":                  {err: "line 2: the name is not in UTF-8"},
		"SHOP Shop\u202e":                 {err: "line 2: the name has an invisible"},
	} {
		names, err := explorer.ParseNames("\n" + strings.ReplaceAll(line, "SHOP", shop.String()) + "\n" + bank.String() + " Bank")
		if names.Of(shop) != want.name || names.Of(bank) != "Bank" {
			t.Errorf("%q: the names are %q and %q, want %q and Bank", line, names.Of(shop), names.Of(bank), want.name)
		}
		if (err == nil) != (want.err == "") || err != nil && !strings.HasPrefix(err.Error(), want.err) {
			t.Errorf("%q: the error is %v, want %q", line, err, want.err)
		}
	}
}

func TestPagesShowTheCurrentNamesOfAccounts(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 25)
	id := pay(t, w, 1, "")
	w.Forge()
	h := w.Serve(t, httpapi.Options{}).Handler()
	pages := []string{"/", "/blocks/1", "/transactions/" + id.String(), accountPath(w.Spare), accountPath(w.Faucet.Public())}

	for name, asText := range map[string]string{"Acme": "Acme", `<b href="/">`: "&lt;b href=&#34;/&#34;&gt;"} {
		w.Name(t, map[chain.Address]string{w.Spare: name}) // no block follows
		for _, path := range pages {
			shows(t, h, path, http.StatusOK, `<bdi class="name">`+asText+"</bdi>", w.Spare.String())
		}
	}
}

func TestTheRingNamesValidatorsAsFarAsItHasRoom(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 25, 25)
	w.Name(t, map[chain.Address]string{w.Set.At(0).Address: "Bank", w.Set.At(1).Address: strings.Repeat("ü", 48)})
	w.Forge()
	h := w.Serve(t, httpapi.Options{}).Handler()

	for _, path := range []string{"/", "/blocks/1"} {
		shows(t, h, path, http.StatusOK, ">Bank</textPath>", "ü…</textPath>")
	}
}

func TestSearchFindsAnAccountByItsName(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 25)
	w.Name(t, map[chain.Address]string{w.Spare: "Acme payroll", {1}: "Shop", {2}: "shop"})
	h := w.Serve(t, httpapi.Options{}).Handler()

	if got := view(h, "/search?q=acme+Payroll").Header().Get("Location"); got != "."+accountPath(w.Spare) {
		t.Errorf("the name leads to %q, want its account", got)
	}
	shows(t, h, "/search?q=shop", http.StatusOK, chain.Address{1}.String(), chain.Address{2}.String())
	shows(t, h, "/search?q=PAYR", http.StatusOK, "Acme payroll", w.Spare.String())
	shows(t, h, "/search?q=invoice-17", http.StatusNotFound, "Nothing was found for “<bdi>invoice-17", "its field Memo")
	shows(t, h, "/search?q=1250", http.StatusNotFound, "Nothing was found", "no such block")

	w.Name(t, map[chain.Address]string{w.Spare: "Acme's node"})
	if got := view(h, "/search?q=Acme%E2%80%99s+node").Header().Get("Location"); got != "."+accountPath(w.Spare) {
		t.Errorf("the name with a curly apostrophe leads to %q", got)
	}
}
