package node

import (
	"context"

	"github.com/posnet/posnet/internal/recovery"
	"github.com/posnet/posnet/node/httpapi/api"
)

// describeRecovery returns how far the node is with the recovery that it has adopted last, or nil if there is none.
func (s *status) describeRecovery() *api.RecoveryStatus {
	if c := s.chain.Load(); c != nil {
		return c.reader.Recovery()
	}

	record := s.adopter.adopted.Load().Newest()
	if record == nil {
		return nil
	}
	return &api.RecoveryStatus{Fingerprint: record.ID, BlockHeight: record.BlockHeight(), Pending: true}
}

// recoveryReport is [httpapi.Options].Recovery. The API calls it only when the node has its chain. A report
// reads the whole consensus log on the event loop, and any client may ask for one.
func (s *status) recoveryReport(ctx context.Context, withStakers bool) (report *recovery.Report, err error) {
	err = s.reports.run(ctx, func() error {
		report, err = s.chain.Load().loop.report(ctx, withStakers)
		return err
	})
	return report, err
}
