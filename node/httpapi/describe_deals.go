package httpapi

import (
	"unicode/utf8"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

func describeDeal(out *api.Tx, t *chain.Tx, names *assetNames) error {
	parts, err := t.Parts()
	if err != nil {
		return err
	}

	rows := make([]api.Part, len(parts))
	for i, part := range parts {
		asset, err := names.of(part.Asset)
		if err != nil {
			return err
		}
		rows[i] = api.Part{From: part.From, To: part.To, Asset: asset, Amount: api.Units(part.Amount)}
		if utf8.Valid(part.Memo) {
			rows[i].Memo = string(part.Memo)
		} else {
			rows[i].MemoHex = part.Memo
		}
	}
	out.Parts = &rows
	return nil
}

func describeIssue(out *api.Tx, t *chain.Tx) error {
	issue, err := t.Issue()
	if err != nil {
		return err
	}
	out.Issue = &api.Issue{
		Name: issue.Name, Decimals: int(issue.Decimals), Limit: api.Units(issue.Limit), Control: issue.Control.String(),
	}
	return nil
}

func describeKeyChange(out *api.Tx, t *chain.Tx) error {
	change, err := t.KeysChange()
	if err != nil {
		return err
	}
	out.Keys = api.KeysOf(change.Keys, change.Serial)
	return nil
}

func describeFreeze(out *api.Tx, t *chain.Tx, names *assetNames) error {
	freeze, err := t.Freeze()
	if err != nil {
		return err
	}
	out.Frozen = new(freeze.Frozen)
	out.Asset, err = names.of(freeze.Asset)
	return err
}

func describeTake(out *api.Tx, t *chain.Tx, names *assetNames) error {
	take, err := t.Take()
	if err != nil {
		return err
	}
	out.Taken = new(api.Units(take.Amount))
	out.Asset, err = names.of(take.Asset)
	return err
}
