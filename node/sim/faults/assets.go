package faults

import (
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/sim"
)

// assets are the faults that need version 3.
var assets = group(assetsGroup,
	recurring("thieves", "clients forge approvals, misuse a pay key, replay tickets, pay twice and move frozen units", 50, 1000,
		func(f *injector) uint64 {
			if raw := f.anyTheft(f.Simulation); raw != nil {
				f.Submit(raw, f.Rand)
				f.injected()
			}
			return f.lasting(50, 1000)
		}),

	wrongBlock("theft", "has a transaction of such a thief, and the roots that it would give", func(t *turn) *chain.Block {
		raw := t.anyTheft(t.Simulation)
		if raw == nil {
			return nil
		}
		return t.forge(body{round: t.round, time: max(t.Now, t.view.Time+1), txs: [][]byte{raw}})
	}),

	recurring("altered-approvals", "nodes receive one transaction with different approvals, and with none", 50, 1000,
		func(f *injector) uint64 {
			bank := f.Trader(sim.Bank)
			if f.Serial(bank) == 0 {
				return 500
			}

			tx := chain.Tx{Kind: chain.TxTransfer, From: bank, Nonce: f.anyTicket(), To: f.Trader(sim.Suspect), Amount: 1}
			for _, key := range f.Reference.KeysOf(bank).Keys {
				signed := f.Approve(tx, chain.Signer{Account: bank, Key: key})
				f.Submit(chain.Encode(&chain.SignedTx{Tx: signed.Tx}), f.Rand)
				f.Submit(chain.Encode(signed), f.Rand)
			}
			f.injected()
			return f.lasting(200, 3000)
		}),

	recurring("validator-changes-keys", "a validator's account gets another key: only the node key can enter the set", 50, 1000,
		func(f *injector) uint64 {
			if f.Reference.Version < chain.Version3 {
				return 500
			}

			account := oneOf(f.random, f.Validators()...).Address()
			change := chain.KeysPayload(f.Serial(account)+1, chain.OwnKeys(f.Trader(f.IntN(sim.Traders))))
			tx := chain.Tx{Kind: chain.TxKeys, From: account, Nonce: f.anyTicket(), To: account, Payload: change}
			f.Submit(chain.Encode(f.Approve(tx, f.Signers(&tx)...)), f.Rand)
			f.injected()
			return f.lasting(200, 3000)
		}),
)

func (r random) anyTicket() uint64 { return r.between(chain.FirstTicket, chain.LastTicket) }

// anyTheft is an encoded transaction that breaks one rule in this state and in all later ones; nil: none can be made now.
func (r random) anyTheft(s *sim.Simulation) []byte {
	issued := s.Assets()
	if len(issued) == 0 {
		return nil
	}

	theft, bank := oneOf(r, thefts...), s.Trader(sim.Bank)
	if s.Paid != nil && r.chance(0.3) {
		theft = oneOf(r, secondPayments...)
	}
	signed := theft.sign(&thief{
		Simulation: s, asset: issued[0], bank: bank, suspect: s.Trader(sim.Suspect),
		stolen: chain.Signer{Account: bank, Key: s.Reference.KeysOf(bank).Keys[0]},
		tx:     chain.Tx{From: bank, Nonce: r.anyTicket(), Memo: []byte(sim.AttackPrefix + theft.name)},
	})
	if signed == nil {
		return nil
	}
	return chain.Encode(signed)
}
