package query

import (
	"errors"
	"slices"
	"strconv"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/store"
)

// assets reads the records of assets for one request, each once.
type assets struct {
	state ledger.Reader
	known map[chain.AssetID]*asset
}

func newAssets(view *store.View) *assets {
	return &assets{state: view.StateReader(), known: map[chain.AssetID]*asset{}}
}

// read returns the asset of a number, or an [httpapi.NoAsset].
func (r *assets) read(number chain.AssetID) (*asset, error) {
	if known := r.known[number]; known != nil {
		return known, nil
	}

	record, err := ledger.ReadAsset(r.state, number)
	if err != nil {
		return nil, err
	}
	if record == nil {
		return nil, httpapi.NoAsset{}
	}
	r.known[number] = newAsset(number, record)
	return r.known[number], nil
}

// name returns the ID of the asset of a number.
func (r *assets) name(number chain.AssetID) (string, error) {
	found, err := r.read(number)
	if err != nil {
		return "", err
	}
	return found.id, nil
}

// find returns the asset of an ID or of a decimal number, or an [httpapi.NoAsset].
func (r *assets) find(name string) (*asset, error) {
	number, isID, err := assetNumber(name)
	if err != nil {
		return nil, err
	}
	found, err := r.read(number)
	if err == nil && isID && found.id != name {
		return nil, httpapi.NoAsset{Other: found.id}
	}
	return found, err
}

// assetNumber returns the number of an asset that is given by its number or by its ID.
func assetNumber(name string) (number chain.AssetID, isID bool, err error) {
	if plain, err := strconv.ParseUint(name, 10, 64); err == nil {
		return chain.AssetID(plain), false, nil
	}
	parsed, err := chain.ParseAssetName(name)
	if err != nil {
		return 0, false, httpapi.NoAsset{}
	}
	return parsed.ID, true, nil
}

// assetFilter is the assets that a query asks for.
type assetFilter struct {
	pos, all bool
	named    []chain.AssetID // the numbers of those that exist, other than POS, ascending
}

// filter resolves the assets of a query. It leaves out those that do not exist yet, and fails for a wrong name of one
// that does.
func (r *assets) filter(names []string) (f assetFilter, err error) {
	f.all = slices.Contains(names, api.AllAssets)
	f.pos = includesAsset(names, api.AssetPOS)

	for _, name := range names {
		if f.all || name == api.AssetPOS {
			continue
		}
		found, err := r.find(name)
		if missing, ok := errors.AsType[httpapi.NoAsset](err); ok && missing.Other == "" {
			continue
		}
		if err != nil {
			return f, err
		}
		f.named = append(f.named, found.number)
	}

	slices.Sort(f.named)
	f.named = slices.Compact(f.named)
	return f, nil
}

// includes reports whether the query asks for an asset other than POS.
func (f *assetFilter) includes(number chain.AssetID) bool {
	_, named := slices.BinarySearch(f.named, number)
	return f.all || named
}

// includesAsset reports whether the assets of a query include one.
func includesAsset(assets []string, asset string) bool {
	if len(assets) == 0 {
		return asset == api.AssetPOS
	}
	return slices.Contains(assets, asset) || slices.Contains(assets, api.AllAssets)
}
