package chain

import (
	"errors"
	"slices"
)

// Level says which of an account's two thresholds applies.
type Level string

// The levels of agreement. Keys that reach LevelAdmin also reach LevelPay.
const (
	LevelPay   Level = "pay"
	LevelAdmin Level = "admin"
)

// Need is an account that must agree to a transaction.
type Need struct {
	Account Address
	Level   Level
	NewKeys *Keys // if set, these keys must agree instead of the account's present ones
}

// Needs lists who must agree to a checked transaction: From first, then the other accounts in the order in which it names them, once
// each and at the highest level that applies. A change of keys ends with a second entry for To, with the new keys.
//
// issuer is called only for the assets of a deal, never for POS. If it returns a [Refusal], Needs adds the part.
func (t *Tx) Needs(issuer func(AssetID) (Address, error)) ([]Need, error) {
	needs := []Need{{Account: t.From, Level: t.Kind.senderLevel()}}

	switch t.Kind { //nolint:exhaustive // the other kinds need only their sender
	case TxDeal:
		return t.withGivers(needs, issuer)
	case TxKeys:
		change, err := t.KeysChange()
		if err != nil {
			return nil, err
		}
		needs = withNeed(needs, t.To, LevelAdmin)
		needs = append(needs, Need{Account: t.To, Level: LevelAdmin, NewKeys: &change.Keys})
	}
	return needs, nil
}

// senderLevel is the level at which From must agree.
func (k TxKind) senderLevel() Level {
	if k == TxRegister || k == TxDecide || k == TxIssue || k == TxFreeze || k == TxTake {
		return LevelAdmin
	}
	return LevelPay
}

// withGivers adds the accounts that give in a deal.
func (t *Tx) withGivers(needs []Need, issuer func(AssetID) (Address, error)) ([]Need, error) {
	var room [MaxParts]Part // on the stack: every node asks this twice for each deal
	parts, err := t.readParts(room[:0])
	if err != nil {
		return nil, err
	}

	for _, debit := range Debits(parts) {
		level, err := debit.level(issuer)
		if refusal, ok := errors.AsType[*Refusal](err); ok {
			return nil, refusal.InPart(debit.Part)
		}
		if err != nil {
			return nil, err
		}
		needs = withNeed(needs, debit.Account, level)
	}
	return needs, nil
}

// level is that at which the giver must agree: minting needs the admin keys.
func (d Debit) level(issuer func(AssetID) (Address, error)) (Level, error) {
	if d.Asset == POS {
		return LevelPay, nil
	}

	minter, err := issuer(d.Asset)
	if minter == d.Account {
		return LevelAdmin, err
	}
	return LevelPay, err
}

// withNeed adds an account, or raises its level.
func withNeed(needs []Need, account Address, level Level) []Need {
	at := slices.IndexFunc(needs, func(n Need) bool { return n.Account == account })
	if at < 0 {
		return append(needs, Need{Account: account, Level: level})
	}
	if level == LevelAdmin {
		needs[at].Level = level
	}
	return needs
}
