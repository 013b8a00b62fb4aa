//go:build unix

package conformance

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

var bookScenarios = []scenario{
	{"entries sum to the change of the balance", libraries, func(s *scene) {
		o := s.order("order-1")
		s.byHand(s.transfer(1, o))
		c := s.caller()
		s.expect(c.pay(s.order("order-2")), paid)
		s.front.become(on(first(1, bookReads), lost(s.honest, reset), s.honest))

		query := operation{Accounts: s.parties(), Assets: onlyPOS, Limit: 1}
		entries := s.expectRows(c.read("entries", query), s.entries(s.parties()...)...)
		sums := map[string]int64{addressOf(s.payer).String(): funds}
		for _, entry := range entries.Rows {
			amount, _ := strconv.ParseInt(entry.Amount, 10, 64)
			sums[entry.Account] += amount
		}

		balances := s.expect(c.read("balances", query), succeeded).Rows
		if len(balances) != len(sums) {
			s.t.Fatalf("got the balances %v, want those of %v", balances, sums)
		}
		for _, balance := range balances {
			if balance.Asset != api.AssetPOS || balance.Amount != strconv.FormatInt(sums[balance.Account], 10) {
				s.t.Errorf("got the balance %v, but the entries sum to %d", balance, sums[balance.Account])
			}
		}

		query.Order = "desc"
		slices.Reverse(entries.Rows)
		s.expectRows(c.read("entries", query), entries.Rows...)
	}},

	{"following entries gets past a node that is stuck, and seems synced", libraries, func(s *scene) {
		s.byHand(s.transfer(1, s.order("order-1")))
		start := operation{Accounts: []chain.Address{s.payee}, Assets: onlyPOS, Cursor: api.CursorAt(s.genesis, 1), Count: 1}

		c := s.caller(via(s.gateway(seemingSynced(shared.cutOff.serve)), s.front))
		s.expectRows(c.read("followEntries", start), s.entries(s.payee)...)
	}},

	{"following entries resumes without gaps or duplicates", libraries, func(s *scene) {
		o := s.order("order-1")
		s.byHand(s.transfer(1, o))
		query := operation{Accounts: []chain.Address{s.payee}, Assets: onlyPOS}
		now := s.expectRows(s.caller().read("followEntries", query))

		s.front.become(on(bookReads, inTurn(lost(s.honest, reset), s.honest), s.honest))
		c := s.caller(via(s.gateway(shared.cutOff.serve), s.front))
		s.byHand(s.transfer(2, o))
		following := c.read("followEntries", query.after(now, 2))
		s.byHand(s.transfer(3, o))
		s.expectRows(following, s.entries(s.payee)[1:]...)

		s.byHand(s.transfer(4, o))
		s.expectRows(c.read("followEntries", query.after(following, 1)), s.entries(s.payee)[3])
	}},

	{"following entries needs the asset", libraries, func(s *scene) {
		s.expectMention(s.expect(s.caller().read("followEntries", operation{Accounts: s.parties()}), errored), "POS")
	}},

	{"entries come from a node that has the first block", libraries, func(s *scene) {
		s.byHand(s.transfer(1, s.order("order-1")))
		emptied := edited(s.honest, func(page object) { page["entries"] = []object{} })
		hasCursor := func(r *request) bool { return r.query.Has("cursor") }
		pruned := s.gateway(on(bookReads, on(hasCursor, s.chain.refusing(api.CodePruned), emptied), s.honest))

		query := operation{Accounts: s.parties(), Assets: onlyPOS}
		s.expectRows(s.caller(via(pruned, s.front)).read("entries", query), s.entries(s.parties()...)...)
		s.expectCode(s.caller(via(pruned)).read("entries", query), api.CodePruned)
	}},

	{"entries of a restored chain are an error", libraries, func(s *scene) {
		s.ownChain()
		restore := s.backUp()
		s.byHand(s.transfer(1, s.order("order-1")))
		query := operation{Accounts: s.parties(), Assets: onlyPOS}
		before := s.expect(s.caller().read("entries", query), succeeded)
		restore()

		for _, name := range []string{"entries", "followEntries"} {
			s.expectCode(s.caller().read(name, query.after(before, 0)), api.CodeCursorAhead)
		}
	}},

	{"each page of entries is checked against the block of the one before", libraries, func(s *scene) {
		o := s.order("order-1")
		query := operation{Accounts: s.parties(), Assets: onlyPOS, Limit: 1, Cursor: s.cursor(), Count: 6}
		s.byHand(s.transfer(1, o))
		s.byHand(s.transfer(2, o))
		s.front.become(on(bookReads, edited(s.honest, func(page object) { page["blockHash"] = s.genesis }), s.honest))

		for _, name := range []string{"entries", "followEntries"} {
			s.expectCode(s.caller().read(name, query), api.CodeCursorAhead)
		}
	}},

	{"unknown kinds and assets pass through", libraries, func(s *scene) {
		const asset, amount = "EURB.812.3", "-1152921504606846975" // too large for a float
		s.byHand(s.transfer(1, s.order("order-1")))
		later := edited(s.honest, func(page object) {
			for _, list := range []string{"entries", "balances"} {
				items, _ := page[list].([]any)
				for _, item := range items {
					maps.Copy(item.(object), object{"kind": "taken", "asset": asset, "amount": amount, "new": true})
				}
			}
		})
		namesAsset := func(r *request) bool { return r.query.Get("asset") == api.AssetPOS+","+asset }
		s.front.become(on(namesAsset, later, s.honest))
		c := s.caller()

		query := operation{Accounts: []chain.Address{s.payee}, Assets: onlyPOS}
		entry := s.entries(s.payee)[0]
		s.expectRows(c.read("entries", query), entry)

		query.Assets = []string{api.AssetPOS, asset}
		s.expectRows(c.read("entries", query), row{entry.ID, "taken", entry.Account, asset, amount})
		s.expectRows(c.read("balances", query), row{Account: entry.Account, Asset: asset, Amount: amount})
	}},

	{"a node has no route for entries, and another one answers", libraries, func(s *scene) {
		s.byHand(s.transfer(1, s.order("order-1")))
		old := s.gateway(on(bookReads, s.chain.refusing(api.CodeNotFound), s.honest))
		query := operation{Accounts: s.parties(), Assets: onlyPOS}
		for _, name := range []string{"entries", "followEntries", "balances"} {
			s.expectCode(s.caller(via(old)).read(name, query), api.CodeNotFound)
		}

		both := s.caller(via(old, s.front)).read("entries", query)
		s.expectRows(s.expect(both, succeeded), s.entries(s.parties()...)...)
	}},

	{"entries and balances need a token, and a read-only one suffices", libraries, func(s *scene) {
		s.ownChain()
		s.requireToken()
		query := operation{Accounts: s.parties(), Assets: onlyPOS}
		auditor := s.caller(func(to *settings) { to.Token = readOnlyToken })
		stranger := s.caller()
		for _, name := range []string{"entries", "followEntries", "balances"} {
			s.expect(auditor.read(name, query), succeeded)
			s.expectCode(stranger.read(name, query), api.CodeUnauthorized)
		}
	}},
}

func bookReads(r *request) bool { return r.path == "/entries" || r.path == "/balances" }

// after continues behind the last page of a finished call, until count entries have come.
func (op operation) after(c *call, count int) operation {
	op.Cursor = c.Cursor
	op.BlockHash = c.BlockHash
	op.Count = count
	return op
}

func (s *scene) parties() []chain.Address { return []chain.Address{addressOf(s.payer), s.payee} }

// entries are those of some accounts, as the validator lists them.
func (s *scene) entries(accounts ...chain.Address) (rows []row) {
	var names []string
	for _, account := range accounts {
		names = append(names, account.String())
	}

	var page api.EntryPage
	s.must(s.chain.get("/entries?accounts="+strings.Join(names, ","), &page))
	for _, e := range page.Entries {
		rows = append(rows, row{e.ID, e.Kind, e.Account.String(), e.Asset, e.Amount.String()})
	}
	return rows
}

func (s *scene) expectRows(c *call, want ...row) *call {
	s.t.Helper()
	if !slices.Equal(s.expect(c, succeeded).Rows, want) {
		s.t.Fatalf("%s: got %v, want %v", c.what, c.Rows, want)
	}
	return c
}

func (s *scene) expectCode(c *call, code string) *call {
	s.t.Helper()
	if s.expect(c, errored).Code != code {
		s.t.Errorf("%s: got the code %q, want %s: %s", c.what, c.Code, code, c.Message)
	}
	return c
}
