// Package invoices finds the invoices that accounts have already paid.
//
// From protocol version 4 on, the chain has a record of each. Earlier payments are only in the chain's entries, which a
// [Finder] searches for the [Period].
package invoices

import (
	"context"
	"strings"
	"sync"
	"time"

	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

// Period is how far back the payments from before protocol version 4 count. It covers a quarter, with time to spare for a
// run that is late.
const Period = 100 * 24 * time.Hour

// Finder finds paid invoices. It keeps the payments from before protocol version 4, up to a limit, so a process should
// have one. It is safe for concurrent use.
type Finder struct {
	// Progress, if set, is called after each page of entries that is not the last, with the time of the newest entry.
	Progress func(reached time.Time)

	engine  *payer.Engine
	nodes   *client.Client
	timeout time.Duration

	maxKept, pageSize int // the constants of these names, except in tests

	mu        sync.Mutex
	histories map[chain.Address]*history
}

// NewFinder returns a finder for the chain of an engine. timeout limits each request.
func NewFinder(engine *payer.Engine, timeout time.Duration) *Finder {
	return &Finder{
		engine: engine, nodes: engine.Nodes(), timeout: timeout,
		maxKept: maxKept, pageSize: pageSize, histories: map[chain.Address]*history{},
	}
}

// PlainMemo removes the differences in capitals and spaces, which programs introduce when they write one reference.
func PlainMemo(memo string) string { return strings.ToLower(strings.Join(strings.Fields(memo), "")) }

// ask makes a request. It waits at a rate limit for as long as the nodes ask, and that does not count against the timeout.
func ask[T any](ctx context.Context, f *Finder, request func(context.Context) (T, error)) (T, error) {
	for {
		f.nodes.AwaitBackoff(ctx)
		limited, cancel := context.WithTimeout(ctx, f.timeout)
		answer, err := request(limited)
		cancel()
		if client.Code(err) != api.CodeRateLimited || ctx.Err() != nil {
			return answer, err
		}
	}
}
