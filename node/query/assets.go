package query

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/store"
)

// maxScanned bounds how many records one request reads in search of those that it wants.
const maxScanned = 20_000

// Asset implements httpapi.Chain.
func (c *Chain) Asset(_ context.Context, name string, proof bool) (*api.Asset, error) {
	var proven [][]byte
	if number, _, err := assetNumber(name); proof && err == nil {
		proven = [][]byte{ledger.AssetKey(number)}
	}
	view, state, err := c.latest(proven...)
	if err != nil {
		return nil, err
	}
	defer view.Close()

	found, err := newAssets(view).find(name)
	if err != nil {
		return nil, err
	}
	out, err := found.describe(state.State, state.Height)
	if err != nil || !proof {
		return out, err
	}
	out.Proof, err = c.prove(view, state.Height, ledger.AssetKey(found.number))
	return out, err
}

// AssetName implements httpapi.Chain.
func (c *Chain) AssetName(number chain.AssetID) (string, error) {
	view, err := c.from.Store.View()
	if err != nil {
		return "", err
	}
	defer view.Close()
	return newAssets(view).name(number)
}

// AssetsNamed implements httpapi.Chain.
func (c *Chain) AssetsNamed(_ context.Context, name string, limit int) ([]api.Asset, error) {
	view, state, err := c.latest()
	if err != nil {
		return nil, err
	}
	defer view.Close()

	prefix := []byte{ledger.AssetPrefix}
	var matches []*asset
	var damaged error
	scanned := 0
	err = view.ScanState(prefix, nil, func(key, value []byte) bool {
		scanned++
		if hasOtherName(value, name) {
			return scanned < maxScanned
		}

		record := new(ledger.Asset)
		if len(key) != len(prefix)+8 || chain.Decode(bytes.Clone(value), record, len(value)) != nil {
			damaged = fmt.Errorf("asset %x: %w", key, store.ErrCorrupt)
			return false
		}
		matches = append(matches, newAsset(chain.AssetID(binary.BigEndian.Uint64(key[len(prefix):])), record))
		return len(matches) < limit && scanned < maxScanned
	})
	if err != nil || damaged != nil {
		return nil, errors.Join(err, damaged)
	}

	out := make([]api.Asset, len(matches))
	for i, match := range matches {
		described, err := match.describe(state.State, state.Height)
		if err != nil {
			return nil, err
		}
		out[i] = *described
	}
	return out, nil
}

// hasOtherName reports whether an encoded [ledger.Asset] has another short name, without decoding it. It is false for a
// record whose name cannot be read.
func hasOtherName(record []byte, name string) bool {
	_, fields, arrayErr := chain.CutArray(record)
	_, fields, issuerErr := chain.CutBytes(fields, len(chain.Address{}))
	own, _, nameErr := chain.CutBytes(fields, chain.MaxAssetNameBytes)
	return arrayErr == nil && issuerErr == nil && nameErr == nil && !strings.EqualFold(string(own), name)
}

// asset is the record of an asset with its number and its ID.
type asset struct {
	*ledger.Asset
	number chain.AssetID
	id     string
}

func newAsset(number chain.AssetID, record *ledger.Asset) *asset {
	name := chain.AssetName{Name: string(record.Name), ID: number}
	return &asset{Asset: record, number: number, id: name.String()}
}

func (a *asset) describe(state ledger.Reader, height uint64) (*api.Asset, error) {
	issued, err := ledger.ReadHolding(state, a.Issuer, a.number, a.Asset)
	if err != nil {
		return nil, err
	}

	out := &api.Asset{
		Asset: a.id, Number: uint64(a.number), Name: string(a.Name), Issuer: a.Issuer,
		Decimals: int(a.Decimals), Limit: api.Units(a.Limit), Control: a.Control.String(),
		Outstanding: api.Units(issued.Amount), Height: height,
	}
	if utf8.Valid(a.About) {
		out.About = string(a.About)
	} else {
		out.AboutHex = a.About
	}
	return out, nil
}
