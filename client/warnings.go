package client

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// The warnings of docs/client-rules.md, "Warnings". They go to the default logger of package slog.

// warnOfOddSelection warns of filters and limits in a query of entries or balances that are probably mistakes, such as
// the value of an unset variable.
func warnOfOddSelection(ctx context.Context, accounts []chain.Address, limit int) {
	if slices.Contains(accounts, chain.Address{}) {
		slog.WarnContext(ctx, "posnet: one of the accounts is the zero address, which has no payments")
	}
	if limit < 0 {
		slog.WarnContext(ctx, "posnet: the limit is negative, so pages have their default size", "limit", limit)
	}
}

func warnOfNodes(text string) { slog.Warn("posnet: check the listed nodes", "detail", text) }

func warnOfShortValidity(ctx context.Context, validFor time.Duration) {
	slog.WarnContext(ctx, "posnet: the file expires within a second",
		"validFor", validFor, "remedy", "multiply the number by a unit, such as time.Second")
}

// warnOfAlias warns that a call has succeeded without a new payment, because its name was paid under an alias: another
// name for the same payment, such as NAME#1 for NAME. The caller may have meant two payments.
func (n *Network) warnOfAlias(ctx context.Context, name, alias string, paid *Receipt) {
	slog.WarnContext(ctx, "posnet: nothing was paid: the name is the same payment as an earlier one",
		"name", name, "earlier", alias, "paid", n.dateOf(ctx, paid.Height), "block", paid.Height)
}

// warnIfPaidToo is called when one ticket of a name is cancelled. It warns if a payment has taken another. The chain does
// not connect the tickets, so it accepts both if they are sent at the same time.
func (n *Network) warnIfPaidToo(ctx context.Context, account *api.Account, name string, shown shownTickets) {
	state, err := n.readName(ctx, account, name, shown)
	if err == nil && state.Status != StatusCancelled {
		slog.WarnContext(ctx, "posnet: the name is cancelled, but another transaction has it too",
			"name", name, "transaction", state.ID, "status", state.Status)
	}
}

const (
	dateTimeLimit = 5 * time.Second
	maxDates      = 1024
)

// dates has the times of blocks, so that the warnings of many payments in one block need one request.
type dates struct {
	mu       sync.Mutex
	byHeight map[uint64]func() time.Time
}

// dateOf returns the time of a block as text, or "unknown" if no node shows it.
func (n *Network) dateOf(ctx context.Context, height uint64) string {
	d := &n.dates
	d.mu.Lock()
	if d.byHeight == nil || len(d.byHeight) >= maxDates {
		d.byHeight = map[uint64]func() time.Time{}
	}
	if d.byHeight[height] == nil {
		d.byHeight[height] = sync.OnceValue(func() time.Time {
			ctx, cancel := context.WithTimeout(ctx, dateTimeLimit)
			defer cancel()
			return n.timeOf(ctx, height)
		})
	}
	read := d.byHeight[height]
	d.mu.Unlock()

	if at := read(); !at.IsZero() {
		return at.UTC().Format(time.RFC3339)
	}
	return "unknown"
}
