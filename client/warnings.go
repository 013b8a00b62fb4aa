package client

import (
	"context"
	"log/slog"
	"slices"
	"time"

	"github.com/posnet/posnet/node/chain"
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
