package ledger

import (
	"fmt"

	"github.com/posnet/posnet/node/chain"
)

// ReadKeys returns the keys that speak for an account, and how often they were changed.
func ReadKeys(r Reader, a chain.Address) (keys chain.Keys, serial uint64, err error) {
	account, err := ReadAccount(r, a)
	if err != nil {
		return chain.Keys{}, 0, err
	}
	if account.Serial == 0 {
		return chain.OwnKeys(a), 0, nil
	}

	found, err := Load(r, KeysKey(a), &keys)
	if err == nil && !found {
		err = fmt.Errorf("the keys of %s are missing: the data directory is damaged", a)
	}
	return keys, account.Serial, err
}

// IsPlain reports whether the signature of a transaction is all the agreement that it needs, given its sender's serial.
func IsPlain(s *chain.SignedTx, serial uint64) bool {
	return serial == 0 && len(s.Approvals) == 0 && s.Tx.Kind < chain.TxDeal && !s.Signature.IsZero()
}

// PaysAlone reports whether a checked transfer or deal has all the agreement that it needs: only its sender gives, has never
// changed its keys, and has signed or approved with its own. exists reports whether there is such an asset. Where the result
// is false, [CheckAgreement] decides.
func PaysAlone(s *chain.SignedTx, serial uint64, exists func(chain.AssetID) bool) bool {
	t := &s.Tx
	if serial != 0 || !hasOnlyOwnKey(s) {
		return false
	}
	if t.Kind != chain.TxDeal {
		return t.Kind == chain.TxTransfer
	}

	parts, err := t.Parts()
	if err != nil {
		return false
	}
	known := chain.POS
	for i := range parts {
		p := &parts[i]
		if p.From != t.From {
			return false
		}
		if p.Asset != chain.POS && p.Asset != known && !exists(p.Asset) {
			return false
		}
		known = p.Asset
	}
	return true
}

// hasOnlyOwnKey reports whether the only signer of a transaction is the key of its sender's address.
func hasOnlyOwnKey(s *chain.SignedTx) bool {
	if !s.Signature.IsZero() {
		return len(s.Approvals) == 0
	}
	own := chain.Signer{Account: s.Tx.From, Key: s.Tx.From}
	return len(s.Approvals) == 1 && s.Approvals[0].Signer() == own
}

// CheckAgreement returns a [*chain.Refusal] unless the signers of a checked transaction are enough in a state, and all
// of them count. It verifies no signature, and does not call [chain.SignedTx.CheckVersion].
func CheckAgreement(r Reader, s *chain.SignedTx) error { return checkAgreement(r, &assetCache{}, s) }

func checkAgreement(r Reader, assets *assetCache, s *chain.SignedTx) error {
	agreement, err := s.Tx.Agreement(directory(r, assets))
	if err != nil {
		return err
	}
	return agreement.Check(s.Signers())
}

func directory(r Reader, assets *assetCache) chain.Directory {
	return chain.Directory{
		Issuer: func(id chain.AssetID) (chain.Address, error) {
			asset, err := assets.read(r, id)
			if err != nil {
				return chain.Address{}, err
			}
			return asset.Issuer, nil
		},
		Keys: func(a chain.Address) (chain.Keys, error) {
			keys, _, err := ReadKeys(r, a)
			return keys, err
		},
		NodeKey: func(a chain.Address) (chain.PublicKey, error) {
			var v Validator
			_, err := Load(r, ValidatorKey(a), &v)
			return v.Keys.Peer, err
		},
	}
}

// setKeys replaces the keys of an account. The serial keeps an abandoned change from being sent after a later one.
func (x *execution) setKeys(t *chain.Tx) error {
	change, err := t.KeysChange()
	if err != nil {
		return malformed(err)
	}
	account, err := x.usableAccount(t.To)
	if err != nil {
		return err
	}

	if change.Serial != account.Serial+1 {
		return chain.Refuse(chain.RefusedBadKey, "serial %d: the next change of the keys of %s has serial %d",
			change.Serial, t.To, account.Serial+1)
	}
	for _, key := range change.Keys.Keys {
		if err := checkAddress(key); err != nil {
			return err
		}
	}

	account.Serial = change.Serial
	x.state.putAccount(t.To, account)
	x.state.put(KeysKey(t.To), change.Keys)
	x.others = append(x.others, t.To)
	return nil
}
