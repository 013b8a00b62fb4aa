package httpapitest

import (
	"context"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

// The IDs of the assets of a [Market], in the order of their issue. Their order as text is another one.
const (
	Euro      = "EURB.3.0"  // of Bank, with 2 decimals; it can be frozen
	Bolt      = "BOLT.4.0"  // of Mill, without decimals
	Lookalike = "EURB.10.0" // of Stranger, with 12 decimals
)

// Party is an account and its first key.
type Party struct {
	Key     keys.PrivateKey
	Address chain.Address
}

func partyOf(key keys.PrivateKey) Party { return Party{Key: key, Address: key.Public()} }

// Own approves for the party's own account.
func (p Party) Own() Signer { return Signer{Key: p.Key} }

// For approves for another account.
func (p Party) For(account Party) Signer { return Signer{Account: account.Address, Key: p.Key} }

// Gives is a part of a deal, in base units.
func (p Party) Gives(to Party, amount uint64, asset chain.AssetID, memo string) chain.Part {
	return chain.Part{From: p.Address, To: to.Address, Asset: asset, Amount: amount, Memo: []byte(memo)}
}

// Market is a history with every kind of protocol version 3. It is the same in every run:
//
//	block  event
//	2      Bank pays 10 POS each to Acme, Mill and Stranger in one deal
//	3, 4   Euro and Bolt are issued
//	5      Bank mints 1000.00 Euro for Acme
//	6      Acme gives Mill 100.50 Euro for 5 Bolt, with the first ticket
//	7      Acme's keys become two of Alice, Bob and Carol
//	8      Acme pays Worker 70.00 Euro. Worker never has POS
//	9      Bank freezes Mill's Euro, and takes 20.00
//	10, 11 Stranger issues Lookalike, and sends 7000 base units each to Acme and Worker
type Market struct {
	Bank, Acme, Mill, Worker, Stranger Party
	Alice, Bob, Carol                  Party

	EuroID, BoltID, LookalikeID chain.AssetID
}

// Trade forges the blocks of a [Market] on a chain that has none yet.
func (s *Solo) Trade() *Market {
	s.t.Helper()
	const fees = 10 * chain.UnitsPerPOS
	m := &Market{
		Bank: partyOf(s.Faucet), Acme: partyOf(Key(21)), Mill: partyOf(Key(22)), Worker: partyOf(Key(23)),
		Stranger: partyOf(Key(24)), Alice: partyOf(Key(25)), Bob: partyOf(Key(26)), Carol: partyOf(Key(27)),
	}
	s.Upgrade()
	s.Commit(s.Approve(Deal(
		m.Bank.Gives(m.Acme, fees, chain.POS, ""),
		m.Bank.Gives(m.Mill, fees, chain.POS, ""),
		m.Bank.Gives(m.Stranger, fees, chain.POS, ""),
	), m.Bank.Own()))

	m.EuroID, _ = s.Issue(m.Bank.Key, "EURB", 2, chain.ControlFreeze)
	m.BoltID, _ = s.Issue(m.Mill.Key, "BOLT", 0, chain.ControlNone)
	s.Commit(s.Approve(Deal(m.Bank.Gives(m.Acme, 100_000, m.EuroID, "deposit")), m.Bank.Own()))

	exchange := Deal(m.Acme.Gives(m.Mill, 10_050, m.EuroID, ""), m.Mill.Gives(m.Acme, 5, m.BoltID, "=delivery"))
	exchange.Nonce = chain.FirstTicket
	exchange.Memo = []byte("trade 1")
	s.Commit(s.Approve(exchange, m.Acme.Own(), m.Mill.Own()))

	board, err := chain.NewKeys(2, 2, m.Alice.Address, m.Bob.Address, m.Carol.Address)
	s.must(err)
	change := chain.Tx{Kind: chain.TxKeys, To: m.Acme.Address, Payload: chain.KeysPayload(1, board)}
	s.Commit(s.Approve(change, m.Acme.Own(), m.Alice.For(m.Acme), m.Bob.For(m.Acme)))
	s.Commit(s.Approve(Deal(m.Acme.Gives(m.Worker, 7000, m.EuroID, "wage")), m.Alice.For(m.Acme), m.Carol.For(m.Acme)))

	freeze := chain.Tx{Kind: chain.TxFreeze, Nonce: 4, To: m.Mill.Address, Payload: chain.FreezePayload(m.EuroID, true)}
	take := chain.Tx{Kind: chain.TxTake, Nonce: 5, To: m.Mill.Address, Payload: chain.TakePayload(m.EuroID, 2000)}
	s.Commit(s.Approve(freeze, m.Bank.Own()), s.Approve(take, m.Bank.Own()))

	m.LookalikeID, _ = s.Issue(m.Stranger.Key, "EURB", chain.MaxDecimals, chain.ControlNone)
	s.Commit(s.Approve(Deal(
		m.Stranger.Gives(m.Acme, 7000, m.LookalikeID, "<b>\xff"),
		m.Stranger.Gives(m.Worker, 7000, m.LookalikeID, "wage"),
	), m.Stranger.Own()))
	return m
}

// TxAt returns a final transaction.
func (s *Solo) TxAt(height uint64, index int) *chain.SignedTx {
	s.t.Helper()
	b, err := s.BlockAt(context.Background(), height)
	s.must(err)
	signed, err := chain.DecodeTx(b.Block.Txs[index])
	s.must(err)
	return signed
}
