package addons

import (
	"context"

	"github.com/posnet/posnet/controllers/internal/companion"
	"github.com/posnet/posnet/controllers/internal/desks"
)

// desksInput is what package desks needs.
func (s *Syncer) desksInput(in *Input, plan Plan) desks.Input {
	return desks.Input{
		Network: in.Network,
		Genesis: in.KnownGenesisHash(),
		Stopped: plan.Stopped && len(in.Pods) == 0,
		Held:    in.Restore.ClientsWait(),
		Now:     s.Now(),
	}
}

// syncDesks runs the approval desks.
func (s *Syncer) syncDesks(ctx context.Context, in *Input, plan Plan, companions *companion.Runner) *desks.Result {
	result := desks.Sync(ctx, s.desksInput(in, plan), companions, s.Objects)
	for _, name := range result.NewSecrets {
		s.announceSecret(in, name, "ServeDesk", "a new token, with which people log in to the desk")
	}
	return &result
}
