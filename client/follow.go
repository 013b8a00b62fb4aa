package client

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"strings"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

// Event is a final transaction of a followed account.
type Event struct {
	// Position is the cursor just after the transaction. Pass it to [Network.Follow] to continue with the next event.
	Position string
	Height   uint64
	Time     time.Time // of its block
	Tx       api.Tx
}

// Position returns the cursor just after everything that is final now. A program should store it before it first calls
// [Network.Follow], so that it misses nothing if it restarts before the first event.
func (n *Network) Position(ctx context.Context) (string, error) {
	page, err := n.RetryingNode().Events(ctx, nil, "", 0)
	if err != nil {
		return "", err
	}
	return page.Next, nil
}

// Follow calls do with every final transaction that one of the accounts sends, or that pays one of them, in the order
// of the chain. It starts at position; "" means now. To process each event exactly once, store its position in the same
// database transaction as the effects of do. Deals are omitted, and with them all assets other than POS: to wait for
// payments, use [Network.FollowEntries].
//
// Follow ends when do returns an error, when ctx ends, or when no node has the position. In that last case, the error
// has the code pruned, other_chain or cursor_ahead. It is a [LossError] if the position is in blocks that a recovery of
// the chain has undone.
func (n *Network) Follow(ctx context.Context, accounts []chain.Address, position string, do func(Event) error) error {
	if len(accounts) == 0 {
		return errors.New("no account is named to follow")
	}
	warnOfOddSelection(ctx, accounts, 0)

	names := make([]string, 0, len(accounts))
	for _, a := range accounts {
		names = append(names, a.String())
	}
	query := url.Values{"accounts": {strings.Join(names, ",")}}
	// Resolve "now" before the first long poll. Otherwise, the retry of a poll that has failed would start at a later
	// "now", and skip the events in between.
	if position == "" {
		var err error
		if position, err = n.Position(ctx); err != nil {
			return err
		}
	}
	for ctx.Err() == nil {
		page, err := n.RetryingNode().Events(ctx, query, position, client.FollowHold)
		if err != nil {
			return explainLoss(err)
		}
		if do == nil {
			return errors.New("the function do is nil")
		}
		for _, e := range page.Events {
			var tx api.HistoryTx
			if err := json.Unmarshal(e.Data, &tx); err != nil {
				return fmt.Errorf("event %s: %w", e.Id, err)
			}
			if err := do(Event{Position: e.Id, Height: tx.Height, Time: tx.Time.Time, Tx: tx.Tx}); err != nil {
				return err
			}
		}
		position = page.Next
		if len(page.Events) == 0 {
			// An empty page may only mean that this node is behind. A request for the status fails over to another node
			// in that case, and the next poll goes there.
			if _, err := n.RetryingNode().Status(ctx); err != nil {
				return err
			}
		}
	}
	return context.Cause(ctx)
}
