package reference

import (
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

// apply applies the transaction with this index in its block, with the checks in the order of section 5.
func (b *Ledger) apply(raw []byte, index int) error {
	signed, n, err := decode(raw)
	if err != nil {
		return err
	}
	if err := b.checkForm(signed, len(raw)); err != nil {
		return err
	}

	t := &signed.Tx
	if keys.CheckPublicKey(t.From) != nil {
		return chain.Refuse(chain.RefusedBadKey, "the sender is not a valid key")
	}
	if err := b.useNonce(t, n); err != nil {
		return err
	}
	if err := b.checkFee(signed); err != nil {
		return err
	}
	if b.expired(t.ValidUntil) {
		return chain.Refuse(chain.RefusedExpired, "it was valid until %d", t.ValidUntil)
	}
	if err := b.checkAgreement(signed); err != nil {
		return err
	}
	if err := b.payInvoices(t, n); err != nil {
		return err
	}

	if err := b.charge(t.From, N(t.Amount).Plus(N(t.Fee))); err != nil {
		return err
	}
	b.fees = b.fees.Plus(N(t.Fee))
	return b.effect(t, index)
}

// decode makes the checks of form that are the same in all versions. Package chain makes them for the transaction without
// its name, so that the rules for names are not taken from there.
func decode(raw []byte) (*chain.SignedTx, name, error) {
	var signed chain.SignedTx
	if err := chain.Decode(raw, &signed, 16_384); err != nil {
		return nil, name{}, err
	}
	bare := signed
	bare.Tx.Name = nil
	if _, err := chain.DecodeTx(chain.Encode(&bare)); err != nil {
		return nil, name{}, err
	}

	n, err := nameOf(&signed.Tx)
	if err != nil {
		return nil, name{}, chain.Refuse(chain.RefusedMalformed, "name: %v", err)
	}
	return &signed, n, nil
}

// checkForm makes the checks of form that depend on the version.
func (b *Ledger) checkForm(s *chain.SignedTx, size int) error {
	t := &s.Tx
	switch old := b.Version < 3; {
	case b.Version < 4 && len(t.Name) > 0:
		return chain.Refuse(chain.RefusedUnknownKind, "version %d has no names", b.Version)
	case old && (t.Kind >= 7 || len(s.Approvals) > 0):
		return chain.Refuse(chain.RefusedUnknownKind, "version %d has neither approvals nor kinds from 7 on", b.Version)
	case old && size > 2048:
		return chain.Refuse(chain.RefusedTooLarge, "it has %d bytes", size)
	case old && s.Signature == chain.Signature{}:
		return chain.Refuse(chain.RefusedSignature, "it is not signed")
	case !old && t.Nonce >= 1<<53:
		return chain.Refuse(chain.RefusedMalformed, "nonce %d is above all tickets", t.Nonce)
	case b.isTicket(t.Nonce) && t.ValidUntil == 0:
		return chain.Refuse(chain.RefusedMalformed, "it has a ticket and does not expire")
	}
	return nil
}

// checkFee requires the least fee for each unit of weight.
func (b *Ledger) checkFee(s *chain.SignedTx) error {
	parts, err := partsOf(&s.Tx)
	if err != nil {
		return err
	}

	weight := uint64(max(1, len(parts)) + len(s.Approvals))
	needed := N(b.Params.MinFee).Times(N(weight))
	if s.Tx.Kind != chain.TxEnter && N(s.Tx.Fee).Less(needed) {
		return chain.Refuse(chain.RefusedFee, "the fee is %d, and at least %s is needed", s.Tx.Fee, needed)
	}
	return nil
}

// charge takes POS from a balance. Even an amount of 0 creates the account.
func (b *Ledger) charge(account chain.Address, amount Int) error {
	a := b.account(account)
	if a.Balance.Less(amount) {
		return chain.Refuse(chain.RefusedBalance, "it needs %s, and the account has %s", amount, a.Balance)
	}
	a.Balance = a.Balance.Minus(amount)
	return nil
}

// effect does what the kind is for.
func (b *Ledger) effect(t *chain.Tx, index int) error {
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
	case chain.TxDeal:
		return b.deal(t)
	case chain.TxIssue:
		return b.issue(t, index)
	case chain.TxKeys:
		return b.changeKeys(t)
	case chain.TxFreeze:
		return b.freeze(t)
	case chain.TxTake:
		return b.take(t)
	}
	return chain.Refuse(chain.RefusedUnknownKind, "there are no transactions of kind %s", t.Kind)
}

// expired reports whether the current block is after a last valid height, or from 2^40 on a last valid time.
func (b *Ledger) expired(until uint64) bool {
	if until >= 1<<40 && b.Version > 1 {
		return b.Time > until
	}
	return until != 0 && b.Height > until
}

// register makes the sender a validator without stake.
func (b *Ledger) register(t *chain.Tx) error {
	if b.Validators[t.From] != nil {
		return chain.Refuse(chain.RefusedRegistered, "the account is a validator already")
	}
	r, err := chain.DecodeRegistration(t.Payload)
	if err != nil {
		return err
	}
	if err := b.checkNewKeys(t.From, r.Keys); err != nil {
		return err
	}
	b.Validators[t.From] = &Validator{Keys: r.Keys, Registered: b.Height, Suspended: b.Params.Staking.Closed == 1}
	return nil
}

// checkNewKeys requires that the keys of a new validator are usable, distinct and unregistered.
func (b *Ledger) checkNewKeys(validator chain.Address, k chain.ValidatorKeys) error {
	if err := k.Distinct(validator); err != nil {
		return chain.Refuse(chain.RefusedKeyInUse, "%v", err)
	}
	for _, key := range roles(k) {
		if keys.CheckPublicKey(key) != nil {
			return chain.Refuse(chain.RefusedBadKey, "%s is not a valid key", key)
		}
		for _, v := range b.Validators {
			if slices.Contains(roles(v.Keys), key) {
				return chain.Refuse(chain.RefusedKeyInUse, "another validator has the key %s", key)
			}
		}
	}
	return nil
}

func roles(k chain.ValidatorKeys) []chain.PublicKey {
	return []chain.PublicKey{k.Consensus, k.VRF, k.Peer}
}
