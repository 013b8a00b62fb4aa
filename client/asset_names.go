package client

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/posnet/posnet/client/internal/gather"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

const (
	// assetMemory is how long a node's confirmation of an asset's ID, such as EURB.812.3, is cached. A transaction
	// has only the asset's number (812.3), and after a restore of the chain that number can belong to another asset.
	assetMemory = 10 * time.Second
	// maxAssetNames limits how many confirmations are kept.
	maxAssetNames = 1024
)

// assetNames remembers the IDs of assets that a node has confirmed.
type assetNames struct {
	node    func() *client.Client
	lookups gather.Queue[lookupKey, struct{}, error]

	mu      sync.Mutex
	askedAt map[confirmation]time.Time
}

// confirmation is the key of the cache: an asset's ID, and the losses that the client knew of when it asked a
// node. A loss is a range of final blocks that a recovery has undone, perhaps with the asset's issue. A new loss changes
// the key, so earlier confirmations no longer match.
type confirmation struct {
	name   string
	losses api.LossMark
}

// lookupKey says which concurrent calls may share one lookup: those for the same asset in the same [lane], that is, with
// a similar time left until their deadlines.
type lookupKey struct {
	name string
	lane lane
}

func newAssetNames(node func() *client.Client) *assetNames {
	a := &assetNames{node: node, askedAt: map[confirmation]time.Time{}}
	a.lookups.Patience = gatherTime
	a.lookups.Send = func(ctx context.Context, key lookupKey, calls []struct{}) []error {
		return slices.Repeat([]error{a.lookUp(ctx, key.name)}, len(calls))
	}
	return a
}

// confirm fails unless an asset has this ID. Concurrent calls share a request.
func (a *assetNames) confirm(ctx context.Context, name string) error {
	if a.isConfirmed(name) {
		return nil
	}

	turn, err := a.lookups.Join(ctx, lookupKey{name, laneOf(ctx, a.node)}, struct{}{})
	if err != nil {
		return err
	}
	defer turn.End()

	if turn.Alone {
		return a.lookUp(ctx, name)
	}
	return turn.Result
}

// lookUp asks a node for the asset, and caches its name if it exists. It checks the cache again first, because an earlier
// lookup may have confirmed the name while this call waited in the queue.
func (a *assetNames) lookUp(ctx context.Context, name string) error {
	if a.isConfirmed(name) {
		return nil
	}

	began, asked := time.Now(), a.confirmationOf(name)
	if _, err := a.node().Asset(ctx, name, false); err != nil {
		return err
	}
	a.remember(asked, began)
	return nil
}

func (a *assetNames) confirmationOf(name string) confirmation {
	losses, _ := a.node().LossMark()
	return confirmation{name, losses}
}

func (a *assetNames) isConfirmed(name string) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	askedAt, ok := a.askedAt[a.confirmationOf(name)]
	return ok && time.Since(askedAt) < assetMemory
}

func (a *assetNames) remember(asked confirmation, askedAt time.Time) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if len(a.askedAt) >= maxAssetNames {
		clear(a.askedAt)
	}
	a.askedAt[asked] = askedAt
}
