package observe

import (
	"context"

	"github.com/posnet/posnet/controllers/internal/view"
)

// Observe reads everything that decisions need. Objects come from caches, except the genesis, the invitation, Secrets,
// events and claims without the network's labels. With an error it returns what it has read before.
func (r *Reader) Observe(ctx context.Context) (*view.Observation, error) {
	n := r.Objects.Network
	o := &view.Observation{Network: n, History: historyInStatus(n), Check: view.LastChainCheck(&n.Status)}
	o.Restore.Status = n.Status.Restore // an error must not end a hold
	for _, observePart := range []func(context.Context, *view.Observation) error{
		r.observeStatefulSet,
		r.observeTLS,
		r.observeServiceAccount,
		r.observeTemplateEdit,
		r.observePullFailures,
		r.observePodRefusal,
		r.observeClaims,
		r.observeRemovedClaims,
		r.observeVolumes,
		r.observeLostMachines,
		r.observePeering,
		r.observeGenesis,
		r.observeRehearsal,
		r.observeIngress,
		r.queryNodes,
		r.observeBegun,
		r.observeArchived,
		r.observeDownMachines,
		r.observeHistory,
		r.observeInvitation,
		r.observeRecovery,
		r.observePrivacy,
		r.observeTokens,
		r.queryChain,
		r.observeHistory, // again, since the chain may show that a pod has reported a wrong address
		r.abbreviateMessages,
		r.queryTreasury,
		r.queryPeers,
		r.observeZones,
		r.observeRestore,
		r.observeContinuity,
		r.observeTransactions,
		r.observeResume,
		r.observeScheduledUpgrade,
		r.observeExposure,
	} {
		if err := observePart(ctx, o); err != nil {
			return o, err
		}
	}
	return o, nil
}
