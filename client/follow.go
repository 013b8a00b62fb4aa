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
	// Position is behind the transaction. Follow continues there.
	Position string
	Height   uint64
	Time     time.Time // of its block
	Tx       api.Tx
}

// Position is behind everything that is final now. A program that begins to follow stores it first, so that it misses nothing if it ends
// before the first event.
func (n *Network) Position(ctx context.Context) (string, error) {
	page, err := n.RetryingNode().Events(ctx, nil, "", 0)
	if err != nil {
		return "", err
	}
	return page.Next, nil
}

// Follow calls do with every final transaction that some accounts send or are paid, in the order of the chain, from a position on; "" is
// now. Store the event's position together with what do does, in one database transaction, and each event counts exactly once. It
// ends with the error of do, with ctx, or when no node has the position: then the error has the code pruned, other_chain or cursor_ahead.
// After a recovery that has accepted a loss, the last is a [LossError].
func (n *Network) Follow(ctx context.Context, accounts []chain.Address, position string, do func(Event) error) error {
	if len(accounts) == 0 {
		return errors.New("no account is named to follow")
	}
	warnOfOddSelection(ctx, accounts, nil, 0)

	names := make([]string, 0, len(accounts))
	for _, a := range accounts {
		names = append(names, a.String())
	}
	query := url.Values{"accounts": {strings.Join(names, ",")}}
	if position == "" { // a request without one that ends without an answer would lose what came while it was held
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
			if _, err := n.RetryingNode().Status(ctx); err != nil { // to skip a node that is behind and has no new events
				return err
			}
		}
	}
	return context.Cause(ctx)
}
