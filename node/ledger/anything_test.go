package ledger

import (
	"pgregory.net/rapid"

	"github.com/posnet/posnet/node/chain"
)

// anybody picks one of the accounts.
func (h *history) anybody(as string) person {
	return h.actors[rapid.IntRange(0, len(h.actors)-1).Draw(h.T, as)]
}

// anything is a transaction for a block, most often one that applies.
func (h *history) anything(b *chain.Block) chain.Tx {
	from, to := h.anybody("from"), h.anybody("to").address()
	tx := chain.Tx{From: from.address(), To: to, Fee: h.reference.Params.MinFee, Nonce: h.nextNonce(b, from.address())}
	balance := h.account(tx.From).Balance
	amount := func(label string) uint64 {
		return rapid.OneOf(rapid.Uint64Range(1, 10), rapid.Uint64Range(1, 300*pos), rapid.Uint64Range(1, max(1, min(balance, chain.MaxSupply))),
			rapid.Just(max(1, balance/2)), rapid.Just[uint64](chain.MaxSupply)).Draw(h.T, label)
	}
	tx.Kind = rapid.SampledFrom([]chain.TxKind{
		chain.TxTransfer, chain.TxRegister, chain.TxStake, chain.TxStake, chain.TxStake, chain.TxAdjust, chain.TxAdjust, chain.TxAdjust, chain.TxAdjust,
		chain.TxEnter, chain.TxEnter, chain.TxDecide, chain.TxDecide,
	}).Draw(h.T, "kind")
	tx.ValidUntil = h.until(b, tx.Kind)
	switch tx.Kind {
	case chain.TxTransfer, chain.TxStake:
		tx.Amount = amount("amount")
	case chain.TxRegister:
		tx.To, tx.Payload = tx.From, chain.Encode(from.registration(h.hash))
	case chain.TxAdjust:
		if bonded := h.bondedBy(tx.From); len(bonded) > 0 && rapid.IntRange(0, 3).Draw(h.T, "another") > 0 {
			tx.To = bonded[rapid.IntRange(0, len(bonded)-1).Draw(h.T, "bond")]
		}
		worth := h.reference.BondValue(tx.From, tx.To).Uint64()
		tx.Payload = chain.TargetPayload(rapid.OneOf(
			rapid.Just(uint64(0)), rapid.Uint64Range(worth-min(worth, 2), worth+2), rapid.Uint64Range(0, worth), rapid.Just(amount("target")),
		).Draw(h.T, "target"))
		if rapid.Bool().Draw(h.T, "with an amount") {
			tx.Amount = amount("amount")
		}
	case chain.TxEnter:
		tx.To, tx.Fee = tx.From, 0
	case chain.TxDecide:
		switch {
		case h.motion.Payload != nil && rapid.IntRange(0, 3).Draw(h.T, "new motion") > 0: // most repeat the last one
			tx.To, tx.Payload = h.motion.To, h.motion.Payload
		case rapid.Bool().Draw(h.T, "bar"):
			tx.Payload = chain.BarredPayload(rapid.Bool().Draw(h.T, "barred"))
		default:
			tx.To, tx.Payload = chain.Address{}, chain.ParamsPayload(&h.reference.Next, h.otherParams())
		}
		h.motion = tx
	}
	switch rapid.IntRange(0, 39).Draw(h.T, "wrong") {
	case 0:
		tx.Nonce++
	case 1:
		tx.Nonce = max(tx.Nonce-1, 1)
	case 2:
		tx.Fee = max(tx.Fee, 1) - 1
	case 3:
		tx.Fee = 5 * pos
		if tx.Kind == chain.TxEnter {
			tx.Fee = 0
		}
	}
	return tx
}

// nextNonce is that of an account if all transactions that a block has so far apply.
func (h *history) nextNonce(b *chain.Block, from chain.Address) uint64 {
	nonce := h.account(from).Nonce + 1
	for _, raw := range b.Txs {
		if s, err := chain.DecodeTx(raw); err == nil && s.Tx.From == from && s.Tx.Nonce < chain.FirstTicket {
			nonce++
		}
	}
	return nonce
}

// bondedBy lists the validators to which an account has bonds.
func (h *history) bondedBy(staker chain.Address) (to []chain.Address) {
	for _, p := range h.actors {
		if !h.reference.BondValue(staker, p.address()).IsZero() {
			to = append(to, p.address())
		}
	}
	return to
}

// until is when a transaction expires: never, by a height, or by a time.
func (h *history) until(b *chain.Block, kind chain.TxKind) uint64 {
	until := rapid.SampledFrom([]uint64{0, b.Header.Height - 1, b.Header.Height, b.Header.Height + 9, b.Header.Height + 9, b.Header.Time - 1, b.Header.Time, b.Header.Time + day}).Draw(h.T, "until")
	if until == 0 && kind > chain.TxStake {
		return b.Header.Height
	}
	return until
}

// otherParams are those of the chain with one change, which may be one that it must refuse.
func (h *history) otherParams() *chain.Params {
	p := h.reference.Next
	amount := func(of ...uint64) uint64 { return rapid.SampledFrom(of).Draw(h.T, "new") }
	for range rapid.IntRange(1, 2).Draw(h.T, "changes") {
		switch rapid.IntRange(0, 15).Draw(h.T, "change") {
		case 0, 1:
			p.Staking.MinStake = amount(0, 1, 1000, 100*pos+1, 100*pos+2, 101*pos, 1<<50)
		case 2:
			p.Staking.CommissionPermille = amount(0, 500, 1000, 1001)
		case 3:
			p.Staking.AbsentLimit = amount(0, 1, 3)
		case 4:
			p.Staking.Closed = amount(0, 1, 2)
		case 5, 6:
			p.Staking.Unbonding = amount(1, 5000, day, 91*day)
		case 7:
			p.MinFee = amount(0, 1000, pos, pos+1)
		case 8:
			p.MaxTxs = amount(1, 2, 5000)
		case 9:
			p.BlockReward = amount(0, 999, 1<<57)
		case 10:
			p.SlashPermille = amount(0, 50, 1000)
		case 11:
			p.Authority = rapid.SampledFrom([]chain.Address{{}, {}, h.people[0].address(), chain.Address(chain.Sum(nil))}).Draw(h.T, "authority")
		case 12:
			p.SetDelay, p.EvidenceMaxAge = amount(p.SetDelay, 8), amount(p.EvidenceMaxAge, 5)
		case 13:
			p.MaxIdle, p.MinTxs = amount(0, 1000), amount(1, 2)
		case 14:
			p.ProposeTimeout, p.PrecommitTimeoutStep = amount(500, 60_000, 60_001), amount(1, 60_000, 60_001)
		case 15:
			p.Staking = chain.StakingParams{}
		}
	}
	return &p
}
