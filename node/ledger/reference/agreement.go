package reference

import (
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

// requirement is that so many of some keys approve for an account: section 5, "Agreement".
type requirement struct {
	account chain.Address
	number  uint64
	keys    []chain.Address
}

// approver is a key that has signed for an account.
type approver struct{ account, key chain.Address }

// KeysOf is the keys that speak for an account.
func (b *Ledger) KeysOf(account chain.Address) chain.Keys {
	if a := b.Accounts[account]; a != nil && a.Serial > 0 {
		return b.Keys[account]
	}
	return chain.Keys{Pay: 1, Admin: 1, Keys: []chain.Address{account}}
}

func (b *Ledger) payKeys(account chain.Address) requirement {
	k := b.KeysOf(account)
	return requirement{account, k.Pay, k.Keys}
}

func (b *Ledger) adminKeys(account chain.Address) requirement {
	k := b.KeysOf(account)
	return requirement{account, k.Admin, k.Keys}
}

// requirements lists all that a transaction must meet, that of its sender first. An account may occur many times.
func (b *Ledger) requirements(t *chain.Tx) ([]requirement, error) {
	all := []requirement{b.payKeys(t.From)}
	if slices.Contains([]chain.TxKind{chain.TxRegister, chain.TxDecide, chain.TxIssue, chain.TxFreeze, chain.TxTake}, t.Kind) {
		all[0] = b.adminKeys(t.From)
	}

	if t.Kind == chain.TxKeys {
		change, err := t.KeysChange()
		return append(all, b.adminKeys(t.To), requirement{t.To, change.Keys.Admin, change.Keys.Keys}), err
	}

	parts, err := partsOf(t)
	for _, p := range parts {
		asset, exists := b.Assets[p.Asset]
		switch {
		case p.Asset != 0 && !exists:
			return nil, chain.Refuse(chain.RefusedNoAsset, "there is no asset %d", p.Asset)
		case exists && asset.Issuer == p.From:
			all = append(all, b.adminKeys(p.From))
		default:
			all = append(all, b.payKeys(p.From))
		}
	}
	return all, err
}

// checkAgreement requires that every approval counts, and that they are enough.
func (b *Ledger) checkAgreement(s *chain.SignedTx) error {
	required, err := b.requirements(&s.Tx)
	if err != nil {
		return err
	}

	approvers := approversOf(s)
	if v := b.Validators[s.Tx.From]; v != nil && s.Tx.Kind == chain.TxEnter {
		nodeKey := chain.Address(v.Keys.Peer)
		if approvers[approver{s.Tx.From, nodeKey}] { // it suffices, and the account's keys still count
			required[0] = requirement{s.Tx.From, 1, append([]chain.Address{nodeKey}, required[0].keys...)}
		}
	}

	for a := range approvers {
		counts := func(r requirement) bool { return r.account == a.account && slices.Contains(r.keys, a.key) }
		if !slices.ContainsFunc(required, counts) {
			return chain.Refuse(chain.RefusedSignature, "an approval does not count")
		}
	}
	for _, r := range required {
		if !r.isMetBy(approvers) {
			return chain.Refuse(chain.RefusedNotAgreed, "%s needs %d keys", r.account, r.number)
		}
	}
	return nil
}

func approversOf(s *chain.SignedTx) map[approver]bool {
	approvers := map[approver]bool{}
	if s.Signature != (chain.Signature{}) {
		approvers[approver{s.Tx.From, s.Tx.From}] = true
	}
	for _, a := range s.Approvals {
		approvers[approver{a.Account, a.Key}] = true
	}
	return approvers
}

func (r requirement) isMetBy(approvers map[approver]bool) bool {
	var number uint64
	for _, key := range r.keys {
		if approvers[approver{r.account, key}] {
			number++
		}
	}
	return number >= r.number
}

// changeKeys replaces the keys of an account.
func (b *Ledger) changeKeys(t *chain.Tx) error {
	change, err := t.KeysChange()
	if err != nil {
		return err
	}
	if err := checkUsable(append([]chain.Address{t.To}, change.Keys.Keys...)...); err != nil {
		return err
	}

	account := b.account(t.To)
	if change.Serial != account.Serial+1 {
		return chain.Refuse(chain.RefusedBadKey, "serial %d does not follow %d", change.Serial, account.Serial)
	}
	account.Serial++
	b.Keys[t.To] = change.Keys
	return nil
}

func checkUsable(addresses ...chain.Address) error {
	for _, a := range addresses {
		if keys.CheckPublicKey(a) != nil {
			return chain.Refuse(chain.RefusedBadKey, "%s is not a valid key", a)
		}
	}
	return nil
}
