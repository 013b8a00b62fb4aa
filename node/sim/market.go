package sim

import (
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/posnet/posnet/node/chain"
)

// market is the load of version 3: traders that send all its kinds, with conflicts, and that retry without knowing the
// outcome.
type market struct {
	*Simulation
	r      *rand.Rand
	orders int
}

// orderPrefix begins the memo of a transaction that must become final at most once. Its number follows.
const orderPrefix = "order "

func (s *Simulation) openMarket() {
	if s.cfg.Version3 == 0 || s.cfg.TxEvery == 0 {
		return
	}

	m := &market{Simulation: s, r: Stream(s.cfg.Seed, "market")}
	s.Always(1, func() uint64 {
		if s.Reference.Version >= chain.Version3 {
			m.order()
		}
		return Between(m.r, 0, 2*s.cfg.TxEvery)
	})
}

// order sends a new transaction, and signs it again later with the same nonce or ticket.
func (m *market) order() {
	m.orders++
	tx := m.anyTx()
	tx.Memo = fmt.Append([]byte(orderPrefix), m.orders)
	tx.Nonce, _ = chain.TicketFor(m.GenesisHash, string(tx.Memo)) // the name is not empty
	if m.r.IntN(4) == 0 {
		tx.Nonce = m.Reference.Accounts[tx.From].Nonce + Between(m.r, 1, 2)
	}

	m.attempt(tx)
	for range m.r.IntN(3) {
		m.After(Between(m.r, 1, 10<<m.r.IntN(11)), func() { m.attempt(tx) })
	}
}

func (m *market) attempt(tx chain.Tx) { m.Submit(m.signAnew(tx, m.r), m.r) }

// signAnew signs with a new fee and expiry, and with the present keys.
func (s *Simulation) signAnew(tx chain.Tx, r *rand.Rand) []byte {
	signers := s.Signers(&tx)
	tx.Fee = (s.Reference.Next.MinFee + r.Uint64N(2)*500) * tx.Weight(len(signers))
	tx.ValidUntil = s.Now + Between(r, 3000, 20_000)
	return chain.Encode(s.Approve(tx, signers...))
}

func (m *market) anyTx() chain.Tx {
	assets, bank := m.Assets(), m.Trader(Bank)
	switch {
	case m.Serial(bank) == 0:
		return m.changeKeys(Bank)
	case len(assets) == 0, len(assets) < 3 && m.r.IntN(8) == 0:
		control := []chain.Control{chain.ControlFreeze, chain.ControlAllowlist, chain.ControlNone}[len(assets)]
		issue := chain.Issue{Name: "UNIT", Decimals: 2, Limit: 1000, Control: control}
		return chain.Tx{Kind: chain.TxIssue, From: bank, Payload: chain.IssuePayload(issue)}
	}

	asset, holder := assets[m.r.IntN(len(assets))], 1+m.r.IntN(Traders-1)
	switch m.r.IntN(10) {
	case 0:
		return m.changeKeys(m.r.IntN(Traders))
	case 1:
		frozen := holder == Suspect || !m.Reference.HoldingOf(m.Trader(holder), asset).Frozen
		return chain.Tx{Kind: chain.TxFreeze, From: bank, To: m.Trader(holder), Payload: chain.FreezePayload(asset, frozen)}
	case 2:
		amount := Between(m.r, 1, 20)
		return chain.Tx{Kind: chain.TxTake, From: bank, To: m.Trader(holder), Payload: chain.TakePayload(asset, amount)}
	case 3:
		return chain.Tx{Kind: chain.TxTransfer, From: m.anyTrader(), To: m.anyTrader(), Amount: Between(m.r, 1, 1000)}
	}

	parts := []chain.Part{m.anyPart(asset)}
	for range m.r.IntN(3) {
		parts = append(parts, m.anyPart([]chain.AssetID{chain.POS, assets[0]}[m.r.IntN(2)]))
	}
	return chain.Tx{Kind: chain.TxDeal, From: m.anyTrader(), Payload: chain.DealPayload(parts)}
}

func (m *market) anyTrader() chain.Address { return m.Trader(m.r.IntN(Traders)) }

// anyPart spends some of a holding, or has the bank fill an empty one.
func (m *market) anyPart(asset chain.AssetID) chain.Part {
	pair := m.r.Perm(Traders)
	part := chain.Part{From: m.Trader(pair[0]), To: m.Trader(pair[1]), Asset: asset, Amount: Between(m.r, 1, 100)}
	if asset == chain.POS || pair[0] == Bank {
		return part
	}

	if has := m.Reference.HoldingOf(part.From, asset).Amount.Uint64(); has > 0 {
		part.Amount = min(part.Amount, has)
	} else {
		part.To = part.From
		part.From = m.Trader(Bank)
	}
	return part
}

func (m *market) changeKeys(trader int) chain.Tx {
	set := chain.Keys{Pay: 1, Admin: 2}
	if trader != Bank {
		set.Admin = Between(m.r, 1, 3)
		set.Pay = Between(m.r, 1, set.Admin)
	}
	for _, i := range m.r.Perm(Traders)[:Between(m.r, set.Admin, 3)] {
		set.Keys = append(set.Keys, m.Trader(i))
	}
	slices.SortFunc(set.Keys, chain.Address.Compare)

	account := m.Trader(trader)
	return chain.Tx{Kind: chain.TxKeys, From: m.anyTrader(), To: account, Payload: chain.KeysPayload(m.Serial(account)+1, set)}
}
