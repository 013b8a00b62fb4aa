package entries

import (
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// Names returns the ID of an asset other than POS. Assets never change, so any later state knows it.
type Names func(asset chain.AssetID) (string, error)

// setAsset sets the asset of the lines that follow.
func (p *position) setAsset(asset chain.AssetID) (err error) {
	if asset == chain.POS {
		p.shared.Asset = api.AssetPOS
		return nil
	}
	p.shared.Asset, err = p.names(asset)
	return err
}

func (p *position) addDeal(tx *chain.Tx) error {
	for _, part := range tx.Payments() {
		if err := p.setAsset(part.Asset); err != nil {
			return err
		}
		p.setMemo(part.Memo)

		p.add(api.EntrySent, part.From, new(part.To), -int64(part.Amount))
		p.add(api.EntryReceived, part.To, new(part.From), int64(part.Amount))
	}

	p.setMemo(tx.Memo)
	return nil
}

func (p *position) addTake(tx *chain.Tx) error {
	take, err := tx.Take()
	if err != nil {
		return err
	}
	if err := p.setAsset(take.Asset); err != nil {
		return err
	}

	p.add(api.EntryTaken, tx.To, new(tx.From), -int64(take.Amount))
	p.add(api.EntryTaken, tx.From, new(tx.To), int64(take.Amount))
	return nil
}

func (p *position) addFreeze(tx *chain.Tx) error {
	freeze, err := tx.Freeze()
	if err != nil {
		return err
	}
	if err := p.setAsset(freeze.Asset); err != nil {
		return err
	}

	kind := api.EntryUnfrozen
	if freeze.Frozen {
		kind = api.EntryFrozen
	}
	p.addLine(kind, tx.To, new(tx.From), 0)
	return nil
}

func (p *position) addKeys(tx *chain.Tx) {
	var sender *chain.Address
	if tx.From != tx.To {
		sender = new(tx.From)
	}
	p.addLine(api.EntryKeys, tx.To, sender, 0)
}

// approvers returns, by account, the keys that have signed a transaction with approvals, in ascending order.
func approvers(signed *chain.SignedTx) map[chain.Address][]chain.Address {
	keys := map[chain.Address][]chain.Address{}
	for _, signer := range signed.Signers() {
		keys[signer.Account] = append(keys[signer.Account], signer.Key)
	}
	slices.SortFunc(keys[signed.Tx.From], chain.Address.Compare) // its own signature came first
	return keys
}
