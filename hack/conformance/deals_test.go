//go:build unix

package conformance

import (
	"cmp"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// deal is a named list of payments that the scene's payer sends.
type deal struct {
	name  string
	parts []part
}

type part struct {
	From   chain.Address `json:"from"`
	To     chain.Address `json:"to"`
	Asset  string        `json:"asset"`
	Amount uint64        `json:"amount,string"`
	Memo   string        `json:"memo"`
}

// payroll pays 5 units of an asset to the payee, and 7 to another account.
func (s *scene) payroll(asset string) deal {
	from := addressOf(s.payer)
	return deal{"payroll-1", []part{
		{from, s.payee, asset, 5 * pos, "März"},
		{from, addressOf(newKey()), asset, 7 * pos, ""},
	}}
}

// dealTx is the transaction of a deal, whose memo is its name.
func (s *scene) dealTx(d deal) chain.Tx {
	var parts []chain.Part
	for _, p := range d.parts {
		asset, err := chain.ParseAssetName(p.Asset)
		s.must(err)
		parts = append(parts, chain.Part{From: p.From, To: p.To, Asset: asset.ID, Amount: p.Amount, Memo: []byte(p.Memo)})
	}
	tx := s.ticketed(d.name, chain.Tx{Kind: chain.TxDeal, Memo: []byte(d.name), Payload: chain.DealPayload(parts)})
	tx.Fee += uint64(len(parts)) * minFee
	return tx
}

// issue creates an asset of the payer, who can give up to 100 units, and returns its full name.
func (s *scene) issue() string {
	payload := chain.IssuePayload(chain.Issue{Name: "EURB", Decimals: 6, Limit: 100 * pos})
	id := s.byHand(s.ticketed("issue", chain.Tx{Kind: chain.TxIssue, Payload: payload}))

	var issued api.Transaction
	s.must(s.chain.get("/transactions/"+id.String(), &issued))
	return issued.Asset
}

func (c *caller) payDeal(d deal) *call {
	return c.settle(d, operation{Op: "deal", Name: d.name, Memo: d.name, Parts: d.parts})
}

// settle starts an operation whose result the audit compares with a deal.
func (c *caller) settle(d deal, op operation) *call {
	started := c.start(fmt.Sprintf("%s %q", op.Op, d.name), nil, func() report { return c.perform(op) })
	started.deal = &d
	return started
}

func (s *scene) expectHolding(of chain.Address, asset string, want uint64) {
	s.t.Helper()
	var page api.BalancePage
	s.must(s.chain.get(fmt.Sprintf("/balances?accounts=%s&asset=%s", of, asset), &page))
	if len(page.Balances) != 1 || uint64(page.Balances[0].Amount) != want {
		s.t.Errorf("the balance of %s is %+v, want %d of %s", of, page.Balances, want, asset)
	}
}

// auditDeals compares what callers were told about deals with the records of their tickets.
func (s *scene) auditDeals() {
	for _, c := range s.journal.allCalls() {
		if c.deal == nil {
			continue
		}

		by := s.madeBy(*c.deal)
		wronglyPaid := c.Result == paid && (by == "" || by != c.TxID)
		if wronglyPaid || c.Result == cancelled && by != "" {
			s.t.Errorf("%s was reported as %s %s, but on the chain it is made by %q", c.what, c.Result, c.TxID, by)
		}
	}
}

// madeBy is the ID of the final transaction with the payments of a deal and the ticket of its name or an alias, or empty.
func (s *scene) madeBy(d deal) string {
	var used *api.UsedBy
	for _, name := range append([]string{d.name}, aliasesOf(d.name)...) {
		used = cmp.Or(used, s.usedBy(name))
	}
	if used == nil {
		return ""
	}

	shown := used.Transaction.Tx
	got := chain.Tx{Kind: shown.Kind, From: shown.From, To: shown.To, Amount: uint64(shown.Amount), Memo: []byte(shown.Memo)}
	if shown.Payload != nil {
		got.Payload = *shown.Payload
	}
	want := s.dealTx(d)
	if !chain.SamePayments(&got, &want) {
		return ""
	}
	return used.Id.String()
}
