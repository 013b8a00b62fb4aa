package addons

import (
	"context"
	"slices"

	"github.com/posnet/posnet/controllers/internal/companion"
	"github.com/posnet/posnet/controllers/internal/desks"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/node/chain"
)

// desksInput is what package desks needs.
func (s *Syncer) desksInput(in *Input, plan Plan) desks.Input {
	return desks.Input{
		Network: in.Network,
		Genesis: in.KnownGenesisHash(),
		Stopped: plan.Stopped && len(in.Pods) == 0,
		Held:    in.Restore.ClientsWait(),
		Now:     s.Now(),

		AheadOfChain: in.imageMayBeAheadOfChain(),
	}
}

// imageMayBeAheadOfChain is [desks.Input].AheadOfChain. Only a node that runs an image can tell which versions that
// supports. The chain's version is that of the last status, which is also known while no node answers.
func (in *Input) imageMayBeAheadOfChain() bool {
	if p := in.Network.Status.Protocol; p != nil && uint64(p.Version) >= chain.Version4 {
		return false
	}
	if in.StatefulSet == nil || !view.GenerationObserved(in.StatefulSet) { // no pod is known to have the declared image
		return true
	}
	return !slices.ContainsFunc(in.Pods, func(v *view.Pod) bool {
		return v.Node != nil && !in.PodTemplate.Outdated(v) && v.SupportedProtocol() < chain.Version4
	})
}

// syncDesks runs the approval desks.
func (s *Syncer) syncDesks(ctx context.Context, in *Input, plan Plan, companions *companion.Runner) *desks.Result {
	result := desks.Sync(ctx, s.desksInput(in, plan), companions, s.Objects)
	for _, name := range result.NewSecrets {
		s.announceSecret(in, name, "ServeDesk", "a new token, with which people log in to the desk")
	}
	return &result
}
