package httpapi

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// maxAssets is how many assets a query may name.
const maxAssets = 100

func entryQuery(p *api.ListEntriesParams) (q api.EntryQuery, err error) {
	q.Cursor = text(p.Cursor)
	if q.Accounts, err = accountList(p.Accounts); err != nil {
		return q, err
	}
	if q.Assets, err = assetList(p.Asset); err != nil {
		return q, err
	}
	if q.Since, err = timeParam("since", p.Since); err != nil {
		return q, err
	}
	if q.Until, err = timeParam("until", p.Until); err != nil {
		return q, err
	}
	if q.Limit, err = pageSize(p.Limit, api.DefaultEntries, api.MaxEntries); err != nil {
		return q, err
	}

	switch text(p.Order) {
	case "", "asc":
	case "desc":
		q.Descending = true
	default:
		return q, fail(api.CodeBadParameter, "order: it must be asc or desc")
	}

	if text(p.BlockHash) == "" {
		return q, nil
	}
	if err := q.BlockHash.UnmarshalText([]byte(*p.BlockHash)); err != nil {
		return q, fail(api.CodeBadParameter, "blockHash: a block's hash is 64 hexadecimal digits")
	}
	if q.Descending || q.Cursor == "" || q.Cursor == api.CursorNow {
		return q, fail(api.CodeBadParameter, "blockHash: pass it with the `next` of the same page as cursor, and with order=asc")
	}
	return q, nil
}

func balanceQuery(p *api.ListBalancesParams) (q api.BalanceQuery, err error) {
	q.Cursor = text(p.Cursor)
	if q.Accounts, err = accountList(p.Accounts); err != nil {
		return q, err
	}
	if q.Assets, err = assetList(p.Asset); err != nil {
		return q, err
	}
	if q.Limit, err = pageSize(p.Limit, api.DefaultEntries, api.MaxEntries); err != nil {
		return q, err
	}
	if q.NotBefore, err = timeParam("notBefore", p.NotBefore); err != nil {
		return q, err
	}

	isOneBalance := len(q.Accounts) == 1 && len(q.Assets) <= 1 && !slices.Contains(q.Assets, api.AllAssets)
	if p.NotBefore != nil && (!isOneBalance || q.Cursor != "") {
		return q, fail(api.CodeBadParameter, "notBefore: name one account and at most one asset, and no cursor")
	}
	return q, nil
}

// accountList reads ?accounts=; nil stands for all accounts. It refuses an empty list, which often comes from an unset
// variable: the caller would take the entries of everyone for its own.
func accountList(given *string) (accounts []chain.Address, err error) {
	list := text(given)
	switch {
	case given == nil || list == "*":
		return nil, nil
	case list == "":
		return nil, fail(api.CodeBadParameter, "accounts: the list is empty; name at least one address, or * for all")
	case strings.Count(list, ",") >= api.MaxAccounts:
		return nil, fail(api.CodeBadParameter, fmt.Sprintf("accounts: at most %d in one request; leave it out for all", api.MaxAccounts))
	}

	for address := range strings.SplitSeq(list, ",") {
		account, err := chain.ParseAddress(address)
		if err != nil {
			return nil, fail(api.CodeBadParameter, "accounts: "+err.Error())
		}
		accounts = append(accounts, account)
	}
	return accounts, nil
}

// isAssetName reports whether a text is exactly POS, or an ID that an asset can have.
func isAssetName(text string) bool {
	name, err := chain.ParseAssetName(text)
	return err == nil && name.String() == text
}

// assetList reads ?asset=; nil stands for POS. It refuses a short or misspelt name, for which the list would stay empty.
func assetList(given *string) ([]string, error) {
	list := text(given)
	switch {
	case list == "":
		return nil, nil
	case list == api.AllAssets:
		return []string{api.AllAssets}, nil
	case strings.Count(list, ",") >= maxAssets:
		return nil, fail(api.CodeBadParameter, fmt.Sprintf("asset: at most %d in one request; * stands for all", maxAssets))
	}

	assets := strings.Split(list, ",")
	for _, asset := range assets {
		if !isAssetName(asset) {
			return nil, fail(api.CodeBadParameter, "asset: write POS or the ID of an asset, with commas between several, or * for all")
		}
	}
	return assets, nil
}

// timeParam reads a time; it is zero if the parameter is left out.
func timeParam(name string, given *string) (time.Time, error) {
	if given == nil {
		return time.Time{}, nil
	}
	t, err := time.Parse(time.RFC3339, *given)
	if err != nil {
		return t, fail(api.CodeBadParameter, name+": write a time such as 2026-12-01T00:00:00Z")
	}
	return t, nil
}
