//go:build unix

package conformance

import (
	"slices"

	"github.com/posnet/posnet/node/chain"
)

var dealScenarios = []scenario{
	{"a corrected deal is refused under the same name", allClients, func(s *scene) {
		asset := s.issue()
		d := s.payroll(asset)
		c := s.machine()
		original := s.expect(c.payDeal(d), paid)

		corrected := deal{d.name, slices.Clone(d.parts)}
		corrected.parts[1].Amount++
		s.expectMention(s.expect(c.payDeal(corrected), refused), original.TxID)
		s.expectHolding(s.payee, asset, 5*pos)
	}},

	{"a deal is recognised by its payments in any order", allClients, recognisedInAnyOrder((*scene).dealTx)},
	{"a nameless deal is recognised by its payments in any order", allClients, recognisedInAnyOrder((*scene).namelessDeal)},

	{"a deal with one impossible part pays nothing", allClients, func(s *scene) {
		d := s.payroll("POS")
		d.parts[1].Asset = s.issue()
		d.parts[1].Amount = 101 * pos // above the asset's limit
		s.expect(s.machine().payDeal(d), refused)
		s.expectHolding(s.payee, "POS", 0)

		corrected := deal{d.name, slices.Clone(d.parts)}
		corrected.parts[1].Amount = 100 * pos
		s.expect(s.machine().payDeal(corrected), paid)
		s.expectHolding(s.payee, "POS", 5*pos)
	}},

	{"a deal of 100 parts is signed by a key service", allClients, func(s *scene) {
		d := s.payroll("POS")
		d.parts = slices.Repeat(d.parts[:1], chain.MaxParts)
		s.expect(s.caller(signedBy(s.gateway(signing(s.payer)))).payDeal(d), paid)
		s.expectHolding(s.payee, "POS", 500*pos)
	}},

	{"a deal of one POS payment is a transfer", allClients, func(s *scene) {
		o := s.order("order-1")
		c := s.machine()
		s.expect(c.payDeal(deal{o.name, []part{s.part(o.to, "POS", o.amount, "")}}), paid)
		s.expect(c.pay(o), paid)
		s.expectPayments(o, 1)
	}},

	{"a payment of an asset is a deal with a ticket", allClients, func(s *scene) {
		asset := s.issue()
		d := deal{"order-1", []part{s.part(s.payee, asset, 5, "")}}
		op := operation{Op: "pay", Name: d.name, Memo: d.name, To: s.payee.String(), Amount: "5", Asset: asset}
		s.expect(s.caller().settle(d, op), paid)
		s.expect(s.machine().settle(d, op), paid)
		s.expectHolding(s.payee, asset, 5)
	}},

	{"a deal with a wrong name of an asset is refused", allClients, func(s *scene) {
		s.expect(s.machine().payDeal(s.payroll("X"+s.issue())), refused)
		s.expectNothingSent()
	}},

	{"the issuer of an asset is read before a deal", libraries, func(s *scene) {
		asset := s.issue()
		c := s.machine()
		record := s.expect(c.read("asset", operation{Asset: asset}), succeeded)
		if record.Address != addressOf(s.payer).String() {
			s.t.Errorf("the issuer is %s, want %s", record.Address, addressOf(s.payer))
		}
		s.expect(c.read("asset", operation{Asset: "X" + asset}), errored)
	}},

	{"POS is an asset too", libraries, func(s *scene) {
		if got := s.expect(s.machine().read("asset", operation{Asset: "POS"}), succeeded).Decimals; got != 6 {
			s.t.Errorf("POS has %d decimals, want 6", got)
		}
	}},

	{"a payment without an asset is refused", allClients, func(s *scene) {
		if s.client.isCommandLine() { // it needs none for an account that holds only POS
			asset := s.issue()
			holder := newKey()
			s.byHand(s.dealTx(deal{"gift", []part{
				s.part(addressOf(holder), asset, 9*pos, ""), s.part(addressOf(holder), "POS", 9*pos, ""),
			}}))
			s.payFrom(holder)
		}

		op := s.wages(1).asPayment()
		op.Asset = ""
		s.expectMention(s.expect(s.caller().read("pay", op), refused), "asset")
		s.expectNothingSent()
	}},

	{"a part without an asset is refused", libraries, func(s *scene) {
		d := s.wages(2)
		d.parts[1].Asset = ""
		s.expectMention(s.expect(s.caller().read("deal", operation{Name: d.name, Parts: d.parts}), refused), "asset")
		s.expectNothingSent()
	}},

	{"an ordinary nonce that a deal with the payment took is unknown", allClients, replacedByDeal("order-1", unknown, 1)},
	{"an ordinary nonce that an unrelated deal took gets a ticket", allClients, replacedByDeal("order-2", paid, 2)},
}

// replacedByDeal gives the nonce of order-1 to a deal that pays the same amount to the same account, with this memo.
func replacedByDeal(memo, result string, payments uint64) func(*scene) {
	return func(s *scene) {
		o := s.order("order-1")
		s.stored(o)
		waiting, replaced := s.withheld(o)

		d := s.payroll("POS")
		d.parts[0].Memo = memo
		tx := s.ticketedDeal(d)
		tx.Nonce = replaced.Nonce
		s.byHand(tx)
		s.heal()

		s.expect(waiting, result)
		s.expect(s.caller().pay(o), result)
		s.expectHolding(s.payee, "POS", payments*o.amount)
	}
}

// recognisedInAnyOrder repeats a deal that another machine has made with a transaction of this form.
func recognisedInAnyOrder(form func(*scene, deal) chain.Tx) func(*scene) {
	return func(s *scene) {
		d := s.payroll("POS")
		s.byHand(form(s, d))
		a, b := d.parts[0], d.parts[1]
		newMemo, newAsset := b, b
		newMemo.Memo = "April"
		newAsset.Asset = s.issue()

		c := s.machine()
		s.expect(c.payDeal(deal{d.name, []part{b, a}}), paid)
		for _, parts := range [][]part{{a}, {a, a}, {a, b, b}, {a, newMemo}, {a, newAsset}} {
			s.expect(c.payDeal(deal{d.name, parts}), refused)
		}
		s.expectHolding(s.payee, "POS", 5*pos)
	}
}
