package exporter

import (
	"context"
	"time"

	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/statement"
)

// markPolls is after how many intervals the books are marked as current again. Each mark is a write, also on a quiet chain.
const markPolls = 10

// markCurrent records a moment, which was asked for before the entries up to its height were read and stored.
func (s *session) markCurrent(ctx context.Context, asked time.Time, moment *client.Moment) error {
	if !statement.IsCurrent(moment) || asked.Sub(s.markedAt) < markPolls*s.interval {
		return nil
	}

	if s.clockDrift == 0 {
		genesis, _, err := s.node.Genesis(ctx)
		if err != nil {
			return nodeFailure(err)
		}
		s.clockDrift = genesis.Params.ClockDrift
	}

	if err := s.books.MarkCurrent(ctx, asked, statement.SeenUntil(moment, s.clockDrift)); err != nil {
		return err
	}
	s.markedAt = asked
	s.publishState()
	return nil
}
