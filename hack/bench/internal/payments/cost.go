package payments

import (
	"context"

	"github.com/posnet/posnet/hack/bench/internal/figure"
)

const (
	// costBatch is large enough that the cost of requests and blocks hardly counts. A pool takes 1,024 of one account.
	costBatch  = 1000
	costPayees = 1000
)

// measureCost compares a validator's CPU time for a plain transfer with that for a named payment of an asset.
func (b *benchmark) measureCost(ctx context.Context) error {
	all, err := b.openAll(ctx, oneValidator, costPayees)
	defer all.close()
	if err != nil {
		return err
	}

	for _, s := range b.sides { // the payees get their accounts and holdings
		if _, _, err := all[s].sendBothKinds(ctx, costPayees); err != nil {
			return err
		}
	}

	plain, named := map[*side][]sample{}, map[*side][]sample{}
	for round := range b.Rounds {
		for _, s := range b.inTurns(round) {
			transfers, payments, err := all[s].sendBothKinds(ctx, b.Payments)
			if err != nil {
				return err
			}
			plain[s], named[s] = append(plain[s], transfers), append(named[s], payments)
			b.w.Notef("  %s: %.0f µs for a transfer, %.0f µs for a payment", s.Name, transfers.ServerMicros, payments.ServerMicros)
		}
	}

	table := b.sheet.Table("cost", "one validator, batches of 1,000",
		figure.Column("transferMicros", "transfer µs"), figure.Column("paymentMicros", "named payment µs"),
		figure.Column("paymentsPerSecond", "named payments a second"))
	for _, s := range b.sides {
		table.Add(s.key, s.Name,
			figure.Median(plain[s], serverMicros), figure.Median(named[s], serverMicros), figure.Median(named[s], perSecond))
	}
	return all.verify(ctx)
}

func (l *ledger) sendBothKinds(ctx context.Context, count int) (transfers, payments sample, err error) {
	if transfers, err = l.send(ctx, count, costBatch, 0); err != nil {
		return sample{}, sample{}, err
	}
	payments, err = l.send(ctx, count, costBatch, 1)
	return transfers, payments, err
}
