package client

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
)

// The warnings of docs/client-rules.md, "Warnings". They go to the default logger of package slog.

// warnIfPOSIsImplied points out the first payment that names no asset, perhaps because a variable is unset.
func (n *Network) warnIfPOSIsImplied(ctx context.Context, name string, parts ...Part) {
	isImplied := slices.ContainsFunc(parts, func(p Part) bool { return p.Asset == "" })
	if isImplied && !n.warnedOfPOS.Swap(true) {
		slog.WarnContext(ctx, "posnet: the payment is in POS, because it names no asset",
			"name", name, "remedy", "set Asset to the full name of an asset, or to POS")
	}
}

// warnOfOddSelection warns of filters and limits in a query of entries or balances that are probably mistakes, such as
// the value of an unset variable.
func warnOfOddSelection(ctx context.Context, accounts []chain.Address, assets []string, limit int) {
	if slices.Contains(accounts, chain.Address{}) {
		slog.WarnContext(ctx, "posnet: one of the accounts is the zero address, which has no payments")
	}
	if slices.Equal(assets, []string{""}) {
		slog.WarnContext(ctx, "posnet: the list has only POS, because the name in Assets is empty")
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

func warnBeforeFirstBlock(ctx context.Context, name string) {
	slog.WarnContext(ctx, "posnet: the name gets no ticket before the chain's first block, so only this outbox knows it",
		"name", name, "remedy", "repeat it only with this outbox")
}

// warnOfAlias warns that a call has succeeded without a new payment, because its name was paid under an alias: another
// name for the same payment, such as NAME#1 for NAME. The caller may have meant two payments.
func (n *Network) warnOfAlias(ctx context.Context, name, alias string, paid *Receipt) {
	slog.WarnContext(ctx, "posnet: nothing was paid: the name is the same payment as its alias",
		"name", name, "alias", alias, "paid", n.dateOf(ctx, paid.Height), "block", paid.Height,
		"remedy", "if it is a separate payment, repeat it under a name that differs in more than a final #1 or white space")
}

// warnOfOtherOutbox warns that a call has succeeded without a new payment, because the chain shows its name as paid
// although the outbox lacks it. A caller that has not asked for a ticket may not expect the chain to remember names,
// and may have reused one for a new payment.
func (n *Network) warnOfOtherOutbox(ctx context.Context, name string, paid *Receipt) {
	slog.WarnContext(ctx, "posnet: nothing was paid: the name was paid with another outbox",
		"name", name, "paid", n.dateOf(ctx, paid.Height), "block", paid.Height,
		"remedy", "give a new payment a new name; if this is a repetition, Payment.Ticket omits this warning")
}

// wasPaidElsewhere reports, after a successful call, whether the payment was made without this outbox: the name's own
// ticket was already used when the call first read it, and the outbox has no transaction for the name.
func (c *ticketCall) wasPaidElsewhere(ctx context.Context) bool {
	if c.wasOpen || c.aliasName != "" || c.held != nil {
		return false
	}
	return c.load(ctx) == nil && c.held == nil // a concurrent call may have stored it since this one began
}

func warnOfUnusedTicket(ctx context.Context, name string, refusal error) {
	slog.WarnContext(ctx, "posnet: a ticket of the cancelled name is unused, so a file that has lost its name can be paid",
		"name", name, "error", refusal, "remedy", "cancel this name too")
}

func warnOfUncancelledTicket(ctx context.Context, name, other string, status Status) {
	slog.WarnContext(ctx, "posnet: the name may be only partly cancelled, and an open ticket can still pay",
		"name", name, "ticket", other, "status", status, "remedy", "cancel the name again before you pay under another")
}

func warnOfOneTicket(ctx context.Context, name string) {
	slog.WarnContext(ctx, "posnet: the file cancels only one ticket, so a payroll's file that has lost its name can be paid",
		"name", name, "remedy", "use ProposeCancellations")
}

func warnIfNameless(ctx context.Context, file *approval.File) {
	if file.LacksName() {
		slog.WarnContext(ctx, "posnet: the file has no name, so it is not checked whether that was paid with another ticket",
			"transaction", file.Tx.ID(), "remedy", "set its field Name")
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
