package client

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strconv"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// Asset returns the asset with a full name, such as EURB.812.3. It fails with [api.CodeAssetNotFound] if there is none,
// and with [api.CodeNotFound] at a node of a release without assets. POS has no record.
func (c *Client) Asset(ctx context.Context, name string, proof bool) (*api.Asset, error) {
	asset, err := get[api.Asset](ctx, c, "/assets/"+url.PathEscape(name), withProof(proof))
	if err != nil {
		return nil, err
	}
	if asset.Asset != name && strconv.FormatUint(asset.Number, 10) != name {
		text := fmt.Sprintf("GET of the asset %q with another asset", name)
		return nil, &unexpectedResponse{address: c.Address(), code: http.StatusOK, text: text}
	}
	if asset.Decimals < 0 || asset.Decimals > chain.MaxDecimals {
		text := fmt.Sprintf("GET of the asset %q with %d decimals", name, asset.Decimals)
		return nil, &unexpectedResponse{address: c.Address(), code: http.StatusOK, text: text}
	}
	return asset, nil
}

// AssetByNumber is [Client.Asset] for the number that an encoded transaction has.
func (c *Client) AssetByNumber(ctx context.Context, number uint64, proof bool) (*api.Asset, error) {
	return c.Asset(ctx, strconv.FormatUint(number, 10), proof)
}

func withProof(proof bool) url.Values {
	if !proof {
		return nil
	}
	return url.Values{"proof": {"true"}}
}
