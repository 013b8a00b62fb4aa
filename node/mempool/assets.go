package mempool

import (
	"fmt"
	"sync"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/pkg/cache"
)

// cachedAssets is how many decoded assets a pool keeps.
const cachedAssets = 1024

// assetCache keeps decoded assets, which never change. It has its own lock, because prechecks run concurrently.
type assetCache struct {
	mu   sync.Mutex
	byID *cache.Cache[chain.AssetID, *ledger.Asset]
}

func newAssetCache() *assetCache {
	return &assetCache{byID: cache.New[chain.AssetID, *ledger.Asset](cachedAssets)}
}

// readAsset returns an asset of the decided state, or a refusal if there is none.
func (p *Pool) readAsset(id chain.AssetID) (*ledger.Asset, error) {
	p.assets.mu.Lock()
	defer p.assets.mu.Unlock()
	if cached := p.assets.byID.Get(id); cached != nil {
		return *cached, nil
	}

	asset, err := ledger.ReadAsset(p.cfg.State, id)
	switch {
	case err != nil:
		return nil, fmt.Errorf("look up asset %s for the transaction pool: %w", id, err)
	case asset == nil:
		return nil, chain.Refuse(chain.RefusedNoAsset, "%s is not an issued asset", id)
	}
	p.assets.byID.Put(id, asset)
	return asset, nil
}

// hasAsset reports whether the decided state has an asset, and it can be read.
func (p *Pool) hasAsset(id chain.AssetID) bool {
	_, err := p.readAsset(id)
	return err == nil
}
