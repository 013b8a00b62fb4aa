package httpapi

import (
	"errors"
	"strconv"
	"unicode/utf8"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// MaxPageBytes is the size of encoded transactions with which a page of them ends. Their JSON is up to eight times as
// large, and the Go client reads at most 32 MiB.
const MaxPageBytes = 2 << 20

// Describe converts a transaction to its API type, with the IDs of its assets.
func Describe(from Chain, tx *Tx) (api.Tx, error) {
	signed, err := chain.DecodeTx(tx.Raw)
	if err != nil {
		return api.Tx{}, err
	}

	out := describeFields(signed)
	err = describePayload(&out, &signed.Tx, &assetNames{chain: from, pending: !tx.Final})
	if err == nil && out.Issue != nil && tx.Final {
		out.Asset = chain.AssetName{Name: out.Issue.Name, ID: chain.AssetAt(tx.Height, tx.Index)}.String()
	}
	return out, err
}

// describeFields converts what all kinds have.
func describeFields(signed *chain.SignedTx) api.Tx {
	t := &signed.Tx
	out := api.Tx{
		Id: t.ID(), Kind: t.Kind, From: t.From, Nonce: t.Nonce, To: t.To,
		Amount: api.Units(t.Amount), Fee: api.Units(t.Fee), ValidUntil: t.ValidUntil, Signature: signed.Signature,
	}

	if t.ValidUntil > 1<<53 {
		out.ValidUntilString = new(strconv.FormatUint(t.ValidUntil, 10))
	}
	if until, ok := chain.TimeUntil(t.ValidUntil); ok {
		out.ValidUntilTime = new(api.TimeOf(until))
	}
	if utf8.Valid(t.Memo) {
		out.Memo = string(t.Memo)
	} else {
		out.MemoHex = (*api.Hex)(&t.Memo)
	}
	if len(t.Payload) > 0 {
		out.Payload = (*api.Hex)(&t.Payload)
	}
	if len(t.Name) > 0 {
		out.Name = (*api.Hex)(&t.Name)
	}

	if len(signed.Approvals) > 0 {
		approvals := make([]api.Approval, len(signed.Approvals))
		for i, a := range signed.Approvals {
			approvals[i] = api.Approval{Account: a.Account, Key: a.Key, Signature: a.Signature}
		}
		out.Approvals = &approvals
	}
	return out
}

// describePayload sets the fields that only some kinds have.
func describePayload(out *api.Tx, t *chain.Tx, names *assetNames) error {
	switch t.Kind {
	case chain.TxAdjust:
		target, err := t.Target()
		out.Target = new(api.Units(target))
		return err
	case chain.TxDecide:
		return describeDecision(out, t)
	case chain.TxDeal:
		return describeDeal(out, t, names)
	case chain.TxIssue:
		return describeIssue(out, t)
	case chain.TxKeys:
		return describeKeyChange(out, t)
	case chain.TxFreeze:
		return describeFreeze(out, t, names)
	case chain.TxTake:
		return describeTake(out, t, names)
	default:
		return nil
	}
}

func describeDecision(out *api.Tx, t *chain.Tx) (err error) {
	if t.To.IsZero() {
		out.Params, err = t.Params()
		return err
	}
	barred, err := t.Barred()
	out.Barred = &barred
	return err
}

// assetNames finds the names of the assets of one transaction, each once.
type assetNames struct {
	chain   Chain
	pending bool // the transaction may name an asset that does not exist
	known   map[chain.AssetID]string
}

func (n *assetNames) of(asset chain.AssetID) (string, error) {
	if asset == chain.POS {
		return api.AssetPOS, nil
	}
	if name, ok := n.known[asset]; ok {
		return name, nil
	}

	name, err := n.chain.AssetName(asset)
	switch {
	case n.pending && errors.Is(err, ErrNotFound):
		name = chain.AssetName{Name: "?", ID: asset}.String()
	case err != nil:
		return "", err
	}

	if n.known == nil {
		n.known = map[chain.AssetID]string{}
	}
	n.known[asset] = name
	return name, nil
}
