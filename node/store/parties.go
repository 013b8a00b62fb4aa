package store

import (
	"encoding/binary"

	"github.com/posnet/posnet/node/chain"
)

// AssetSubject is what stands for an asset in the index entries of the direction [Moved].
func AssetSubject(asset chain.AssetID) (subject chain.Address) {
	binary.BigEndian.PutUint64(subject[:], uint64(asset))
	return subject
}

// appendParties appends the index entries of an encoded transaction. Some may occur twice.
func appendParties(all []Place, raw []byte, at TxLocation) ([]Place, error) {
	kind, from, to, ok := chain.Parties(raw)
	if !ok || kind.Version() >= chain.Version3 {
		signed, err := chain.DecodeTx(raw)
		if err != nil {
			return nil, err
		}
		tx := &signed.Tx
		if tx.Kind.Version() >= chain.Version3 {
			return appendDealers(all, tx, at)
		}
		kind, from, to = tx.Kind, tx.From, tx.To
	}

	sent := Sent
	if chain.IsTicket(nonceOf(raw)) {
		sent = SentWithTicket
	}
	all = append(all, AccountTxOf(&from, sent, at))
	if kind == chain.TxTransfer {
		all = append(all, AccountTxOf(&to, Received, at))
	}
	return all, nil
}

// nonceOf reads the nonce of a well-formed transaction, and skips the rest.
func nonceOf(raw []byte) uint64 {
	_, b, _ := chain.CutArray(raw)                    // the signed transaction
	_, b, _ = chain.CutArray(b)                       // its body
	_, b, _ = chain.CutUint(b)                        // kind
	_, b, _ = chain.CutBytes(b, len(chain.Address{})) // from
	nonce, _, _ := chain.CutUint(b)
	return nonce
}

// appendDealers is appendParties for the kinds of version 3.
func appendDealers(all []Place, tx *chain.Tx, at TxLocation) ([]Place, error) {
	add := func(who chain.Address, d Direction) { all = append(all, AccountTxOf(&who, d, at)) }
	addAsset := func(asset chain.AssetID) {
		if asset != chain.POS {
			add(AssetSubject(asset), Moved)
		}
	}

	if chain.IsTicket(tx.Nonce) {
		add(tx.From, Gave)
	} else {
		add(tx.From, Dealt)
	}
	if !tx.To.IsZero() {
		add(tx.To, Got)
	}

	switch tx.Kind {
	case chain.TxDeal:
		parts, err := tx.Parts()
		for i := range parts {
			add(parts[i].From, Gave)
			add(parts[i].To, Got)
			addAsset(parts[i].Asset)
		}
		return all, err
	case chain.TxFreeze:
		freeze, err := tx.Freeze()
		if err != nil {
			return nil, err
		}
		addAsset(freeze.Asset)
	case chain.TxTake:
		take, err := tx.Take()
		if err != nil {
			return nil, err
		}
		addAsset(take.Asset)
	default: // it concerns no other account, and moves no asset
	}
	return all, nil
}
