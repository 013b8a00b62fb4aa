//go:build unix

package conformance

import (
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
	Again  bool          `json:"again,omitempty"`
}

// part is a payment by the scene's payer.
func (s *scene) part(to chain.Address, asset string, amount uint64, memo string) part {
	return part{From: addressOf(s.payer), To: to, Asset: asset, Amount: amount, Memo: memo}
}

// dealOf has the payment of an order as its only part.
func (s *scene) dealOf(o order) deal {
	return deal{o.name, []part{s.part(o.to, "POS", o.amount, o.memo)}}
}

// payroll pays 5 units of an asset to the payee, and 7 to another account.
func (s *scene) payroll(asset string) deal {
	return deal{"payroll-1", []part{
		s.part(s.payee, asset, 5*pos, "März"),
		s.part(addressOf(newKey()), asset, 7*pos, ""),
	}}
}

// dealTx is the single transaction of a deal's name.
func (s *scene) dealTx(d deal) chain.Tx {
	var again []byte
	for i, p := range d.parts {
		if p.Again {
			again = append(again, byte(i))
		}
	}
	s.names.noteOperation(operation{Name: d.name, Parts: d.parts})

	tx := s.ticketedDeal(d)
	s.name(d.name).SetSingle(&tx, again)
	return tx
}

// namelessDeal is the transaction with which release 0.11.0 makes a deal.
func (s *scene) namelessDeal(d deal) chain.Tx {
	s.names.noteNameless(d.name)
	return s.ticketedDeal(d)
}

// ticketedDeal has the ticket of a deal's name, and that name as its memo.
func (s *scene) ticketedDeal(d deal) chain.Tx {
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

// issue creates an asset of the payer, who can give up to 100 units, and returns its ID.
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
