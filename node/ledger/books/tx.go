package books

import (
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

// apply applies a transaction: section 5.
func (b *ReferenceLedger) apply(t *chain.Tx) error {
	if keys.CheckPublicKey(t.From) != nil {
		return chain.Refuse(chain.RefusedBadKey, "the sender is not a valid key")
	}
	from, cost := b.account(t.From), N(t.Amount).Plus(N(t.Fee))
	switch {
	case t.Nonce <= from.Nonce:
		return chain.Refuse(chain.RefusedNonceUsed, "nonce %d was used: the last was %d", t.Nonce, from.Nonce)
	case t.Nonce > from.Nonce+1:
		return chain.Refuse(chain.RefusedNonceGap, "nonce %d is ahead: the last was %d", t.Nonce, from.Nonce)
	case t.Kind != chain.TxEnter && t.Fee < b.Params.MinFee:
		return chain.Refuse(chain.RefusedFee, "the fee is %d, and at least %d is needed", t.Fee, b.Params.MinFee)
	case b.expired(t.ValidUntil):
		return chain.Refuse(chain.RefusedExpired, "it was valid until %d", t.ValidUntil)
	case from.Balance.Less(cost):
		return chain.Refuse(chain.RefusedBalance, "it needs %s, and the account has %s", cost, from.Balance)
	}
	from.Nonce = t.Nonce
	from.Balance = from.Balance.Minus(cost)
	b.fees = b.fees.Plus(N(t.Fee))

	if t.Kind > chain.TxStake && b.Version == 1 {
		return chain.Refuse(chain.RefusedUnknownKind, "version 1 has no transactions of kind %s", t.Kind)
	}
	switch t.Kind {
	case chain.TxTransfer:
		if keys.CheckPublicKey(t.To) != nil {
			return chain.Refuse(chain.RefusedBadKey, "the receiver is not a valid key")
		}
		b.pay(t.To, N(t.Amount))
		return nil
	case chain.TxRegister:
		return b.register(t)
	case chain.TxStake:
		return b.stake(t)
	case chain.TxAdjust:
		return b.adjust(t)
	case chain.TxEnter:
		return b.enter(t.From)
	case chain.TxDecide:
		return b.decide(t)
	}
	return chain.Refuse(chain.RefusedUnknownKind, "there are no transactions of kind %s", t.Kind)
}

// expired reports whether the current block is after a last valid height, or from 2^40 on a last valid time.
func (b *ReferenceLedger) expired(until uint64) bool {
	if until >= 1<<40 && b.Version > 1 {
		return b.Time > until
	}
	return until != 0 && b.Height > until
}

// register makes the sender a validator without stake.
func (b *ReferenceLedger) register(t *chain.Tx) error {
	if b.Validators[t.From] != nil {
		return chain.Refuse(chain.RefusedRegistered, "the account is a validator already")
	}
	r, err := chain.DecodeRegistration(t.Payload)
	if err != nil {
		return err
	}
	if err := r.Keys.Distinct(t.From); err != nil {
		return chain.Refuse(chain.RefusedKeyInUse, "%v", err)
	}
	for _, key := range roles(r.Keys) {
		if keys.CheckPublicKey(key) != nil {
			return chain.Refuse(chain.RefusedBadKey, "%s is not a valid key", key)
		}
		for _, v := range b.Validators {
			if slices.Contains(roles(v.Keys), key) {
				return chain.Refuse(chain.RefusedKeyInUse, "another validator has the key %s", key)
			}
		}
	}
	b.Validators[t.From] = &Validator{Keys: r.Keys, Registered: b.Height, Suspended: b.Params.Staking.Closed == 1}
	return nil
}

func roles(k chain.ValidatorKeys) []chain.PublicKey {
	return []chain.PublicKey{k.Consensus, k.VRF, k.Peer}
}
