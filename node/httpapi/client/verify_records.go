package client

import (
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/ledger/tree"
	"github.com/posnet/posnet/node/stake"
)

// maxRecordBytes is more than any record of the state that a proof shows.
const maxRecordBytes = 1024

// VerifyKeys checks the proofs of an account, as [Verifier.VerifyAccount] does, and returns the keys that may sign for
// it.
func (v *Verifier) VerifyKeys(set *stake.Set, a *api.Account) (*api.Keys, error) {
	account, err := v.VerifyAccount(set, a)
	if err != nil {
		return nil, err
	}
	if account.Serial == 0 {
		return api.KeysOf(chain.OwnKeys(a.Address), 0), nil
	}

	var keys chain.Keys
	found, err := v.verifyRecord(set, a.KeysProof, ledger.KeysKey(a.Address), &keys)
	switch {
	case err != nil:
		return nil, fmt.Errorf("the keys of account %s: %w", a.Address, err)
	case !found || a.KeysProof.Height != a.Proof.Height: // keys of an earlier height may have been replaced
		return nil, fmt.Errorf("the keys of account %s are not proven at the height of the account", a.Address)
	}
	return api.KeysOf(keys, account.Serial), nil
}

// VerifyAsset checks that an answer describes the asset as it is in the state of a final block. set must be the validator
// set at the proof's height, which has signed that block. The proof does not cover Outstanding.
func (v *Verifier) VerifyAsset(set *stake.Set, a *api.Asset) error {
	name := chain.AssetName{Name: a.Name, ID: chain.AssetID(a.Number)}
	var record ledger.Asset
	found, err := v.verifyRecord(set, a.Proof, ledger.AssetKey(name.ID), &record)
	if err != nil {
		return fmt.Errorf("asset %q: %w", a.Asset, err)
	}

	hasOneAbout := a.About == "" || len(a.AboutHex) == 0 // readers show only one of them
	sameAbout := hasOneAbout && a.About+string(a.AboutHex) == string(record.About)
	sameName := a.Name == string(record.Name) && a.Asset == name.String()
	sameUnits := a.Decimals == int(record.Decimals) && uint64(a.Limit) == record.Limit
	sameIssuer := a.Issuer == record.Issuer && a.Control == record.Control.String()
	if !found || !sameName || !sameUnits || !sameIssuer || !sameAbout {
		return fmt.Errorf("asset %q is not what its proof shows", a.Asset)
	}
	return nil
}

// VerifyTicket checks a node's answer about a ticket, the nonce that is derived from a payment's name. The state of a
// final block must show what the answer says: that the ticket is unused, or that the transaction with the given ID used
// it at the given height, with the given tag, content and unpaid deals. set must be the validator set at the proof's
// height. [VerifyTransaction] checks the transaction itself.
func (v *Verifier) VerifyTicket(set *stake.Set, t *api.Ticket) error {
	record, found, err := v.provenTicket(set, t)
	if err != nil {
		return fmt.Errorf("ticket %d of %s: %w", t.Ticket, t.Account, err)
	}

	saysUsed := t.Status == api.TicketUsed
	namesUser := t.UsedBy != nil
	sameStatus := saysUsed == found && namesUser == found && t.Height == t.Proof.Height
	if !sameStatus || (found && !showsRecord(t.UsedBy, &record)) {
		return fmt.Errorf("ticket %d of %s is not what its proof shows", t.Ticket, t.Account)
	}
	return nil
}

// provenTicket returns the record that the proofs of an answer show for its name. It follows [ledger.FindTicket].
func (v *Verifier) provenTicket(set *stake.Set, t *api.Ticket) (record ledger.Ticket, found bool, err error) {
	var name chain.Tag
	if t.Name != "" {
		if name, err = chain.ParseTag(t.Name); err != nil {
			return record, false, err
		}
	}

	found, err = v.verifyRecord(set, t.Proof, ledger.TicketKey(t.Account, t.Ticket), &record)
	if !found || !record.IsOfOtherName(name) {
		return record, found, err
	}

	// At an earlier height, the name's own record may not have been written yet.
	if t.CollisionProof == nil || t.CollisionProof.Height != t.Proof.Height {
		return record, false, errors.New("another name has used it, and the record for this name is not proven at the same height")
	}
	found, err = v.verifyRecord(set, t.CollisionProof, ledger.CollidedTicketKey(t.Account, t.Ticket, name), &record)
	return record, found, err
}

func showsRecord(shown *api.UsedBy, record *ledger.Ticket) bool {
	sameName := shown.Tag == record.Name.String() && shown.Content == record.Content.String() && shown.Unpaid == record.Unpaid
	return shown.Id == record.ID && shown.Height == record.Height && sameName
}

// VerifyHolding checks the proofs of a.Holding for the asset with an ID, such as EURB.812.3, and returns the
// holding that they prove. Use the result, because the values in a.Holding are only the node's claim. set must be the
// validator set at the height of the account's proof.
func (v *Verifier) VerifyHolding(set *stake.Set, a *api.Account, asset string) (*api.Holding, error) {
	name, err := chain.ParseAssetName(asset)
	if err != nil {
		return nil, err
	}
	h := a.Holding
	if h == nil || h.Proof == nil || a.Proof == nil || h.Proof.Height != a.Proof.Height {
		return nil, fmt.Errorf("the balance of %s is not proven at the height of the account", name)
	}

	var record ledger.Asset
	found, err := v.verifyRecord(set, h.AssetProof, ledger.AssetKey(name.ID), &record)
	if err != nil {
		return nil, fmt.Errorf("asset %s: %w", name, err)
	}
	if !found || string(record.Name) != name.Name {
		return nil, fmt.Errorf("asset %s is not what its proof shows", name)
	}

	if err := v.verifyValue(set, h.Proof, ledger.HoldingKey(a.Address, name.ID)); err != nil {
		return nil, fmt.Errorf("the balance of %s: %w", name, err)
	}
	held, err := ledger.ReadHolding(provenValue(h.Proof.Value), a.Address, name.ID, &record)
	if err != nil {
		return nil, err
	}

	proven := *h
	proven.Asset, proven.Decimals = name.String(), int(record.Decimals)
	proven.Amount, proven.Frozen = api.SignedUnits(held.Amount), held.Frozen
	if a.Address == record.Issuer {
		proven.Amount = -proven.Amount
	}
	return &proven, nil
}

// provenValue is a [ledger.Reader] for the one key whose value it is. It is empty if the key has none.
type provenValue []byte

// Get implements [ledger.Reader].
func (p provenValue) Get([]byte) ([]byte, error) {
	if len(p) == 0 {
		return nil, nil
	}
	return p, nil
}

// verifyRecord checks the proof of a key of the state, and decodes its value. found is false if there provably is none.
func (v *Verifier) verifyRecord(set *stake.Set, p *api.AccountProof, key []byte, into any) (found bool, err error) {
	if err := v.verifyValue(set, p, key); err != nil || len(p.Value) == 0 {
		return false, err
	}
	if err := chain.Decode(p.Value, into, maxRecordBytes); err != nil {
		return false, fmt.Errorf("read its proven value: %w", err)
	}
	return true, nil
}

// verifyValue checks that a key of the state has the value of a proof, or none if that is empty.
func (v *Verifier) verifyValue(set *stake.Set, p *api.AccountProof, key []byte) error {
	if p == nil {
		return errors.New("the answer has no proof")
	}
	if err := v.CheckHeader(set, p.Height, &p.Header, &p.Certificate); err != nil {
		return err
	}
	var path tree.Proof
	if err := path.UnmarshalBinary(p.Tree); err != nil {
		return fmt.Errorf("read its proof: %w", err)
	}

	if len(p.Value) == 0 {
		if err := tree.VerifyAbsence(p.Header.State, ledger.TreeKey(key), path); err != nil {
			return fmt.Errorf("it is not proven to be empty: %w", err)
		}
		return nil
	}
	if err := tree.VerifyInclusion(p.Header.State, ledger.TreeKey(key), chain.Sum(p.Value), path); err != nil {
		return fmt.Errorf("it is not proven: %w", err)
	}
	return nil
}
