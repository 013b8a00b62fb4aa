package node

import (
	"context"

	"github.com/posnet/posnet/internal/recovery"
	"github.com/posnet/posnet/node/httpapi/api"
)

// describeRecovery returns how far the node is with the recovery that it has adopted last, or nil if there is none.
func (s *status) describeRecovery() *api.RecoveryStatus {
	record := s.adopter.adopted.Load().Newest()
	if record == nil {
		return nil
	}

	status := &api.RecoveryStatus{Fingerprint: record.ID, Height: record.BlockHeight(), Pending: true}
	c := s.chain.Load()
	if c == nil {
		return status
	}
	progress := c.reader.View().Recovery
	if progress == nil {
		status.Pending = false
		return status
	}
	status.WaitingFor, status.Problem = progress.Waiting, progress.Problem
	return status
}

// recoveryReport is [httpapi.Options].Recovery. The API calls it only when the node has its chain.
func (s *status) recoveryReport(ctx context.Context, withStakers bool) (*recovery.Report, error) {
	return s.chain.Load().loop.report(ctx, withStakers)
}
