package explorer

import (
	"context"
	"errors"

	"github.com/posnet/posnet/node/assets"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
)

// ownTransactions is how many of an account's latest own transactions show which assets it uses.
const ownTransactions = 100

// familiarity is how well an asset is known on an account's page. A stranger cannot raise it. Higher ones come first.
type familiarity int

const (
	unfamiliar familiarity = iota // the account has only received it, and its issuer has no name
	used                          // the account has issued it, or has agreed to give or receive it
	named                         // the node's owner has named its issuer
	namedAndUsed
)

// assetJudge finds the familiarity of assets for one account, during one request.
type assetJudge struct {
	chain   httpapi.Chain
	catalog *assets.Catalog
	names   *Names
	account chain.Address
	used    map[chain.AssetID]bool // nil until it is needed
}

func newAssetJudge(ch httpapi.Chain, names *Names, account chain.Address) *assetJudge {
	return &assetJudge{chain: ch, catalog: assets.NewCatalog(ch), names: names, account: account}
}

// judge returns the record and the familiarity of an asset other than POS.
func (j *assetJudge) judge(ctx context.Context, name string) (shownAsset, familiarity, error) {
	asset, err := j.catalog.Asset(ctx, name)
	if err != nil {
		return shownAsset{}, unfamiliar, err
	}
	if j.used == nil {
		j.used, err = usedAssets(ctx, j.chain, j.account)
		if err != nil {
			return shownAsset{}, unfamiliar, err
		}
	}

	isUsed := asset.Issuer == j.account || j.used[chain.AssetID(asset.Number)]
	isNamed := j.names.Of(asset.Issuer) != ""
	level := unfamiliar
	switch {
	case isNamed && isUsed:
		level = namedAndUsed
	case isNamed:
		level = named
	case isUsed:
		level = used
	}
	return shownAsset{asset}, level, nil
}

// unit returns the unit of any asset, and whether that is familiar. POS always is.
func (j *assetJudge) unit(ctx context.Context, name string) (unit assets.Unit, isFamiliar bool, err error) {
	if name == api.AssetPOS {
		return assets.POS(), true, nil
	}
	asset, level, err := j.judge(ctx, name)
	if err != nil {
		return assets.Unit{}, false, err
	}
	return asset.Unit(), level != unfamiliar, nil
}

// usedAssets returns the assets that an account gave or received in the latest transactions that it has agreed to.
// Strangers can neither add to these nor push them out.
func usedAssets(ctx context.Context, ch httpapi.Chain, account chain.Address) (map[chain.AssetID]bool, error) {
	found := map[chain.AssetID]bool{}
	page, err := ch.History(ctx, httpapi.HistoryQuery{
		Account: account, Sent: true, AllKinds: true, Descending: true, Limit: ownTransactions,
	})
	if errors.Is(err, httpapi.ErrNoHistory) {
		return found, nil
	}
	if err != nil {
		return nil, err
	}

	for _, entry := range page.Entries {
		if entry.Tx == nil {
			continue
		}
		signed, err := chain.DecodeTx(entry.Tx.Raw)
		if err != nil {
			return nil, err
		}
		for _, part := range signed.Tx.Payments() {
			if part.From == account || part.To == account {
				found[part.Asset] = true
			}
		}
	}
	return found, nil
}
