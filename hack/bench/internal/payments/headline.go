package payments

import (
	"context"

	"github.com/posnet/posnet/hack/bench/internal/posnet"
)

// headline is how the guide pays. A lone caller makes blocks of one payment, which show the fixed cost of a block.
// The rate of 100 callers is bound by their latency, so 1,000 follow. A pool takes 1,024 of one account.
var headline = []calling{
	{client: clientGo, callers: 1},
	{client: clientGo, callers: manyCallers},
	{client: clientGo, callers: 1000},
}

// measureHeadline lets the Go client of each build pay at four validators.
func (b *benchmark) measureHeadline(ctx context.Context) error {
	return b.compareHeadline(ctx, partHeadline, "four validators", fourValidators)
}

// compareHeadline gives each build a network of spec, and the loads of [headline] in turns.
func (b *benchmark) compareHeadline(ctx context.Context, key, title string, spec posnet.Spec) error {
	found := map[*side]calls{b.this: {}, b.other: {}}
	defer b.addComparison(key, title, headline, found)

	all, err := b.openAll(ctx, spec, usualPayees)
	defer all.close()
	if err != nil {
		return err
	}

	// The loads rise, so that the compactions after a heavy one do not count towards the blocks of a light one.
	for _, c := range headline {
		for round := range b.Rounds {
			if err := b.payInTurns(ctx, all, round, c, b.Duration, found); err != nil {
				return err
			}
		}
	}
	return all.verify(ctx)
}
