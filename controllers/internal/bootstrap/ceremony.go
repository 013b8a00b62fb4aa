package bootstrap

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/noderequest"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/controllers/parallel"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

var ceremonies = promauto.With(metrics.Registry).NewCounter(prometheus.CounterOpts{
	Name: "posnet_operator_ceremonies_total",
	Help: "Genesis ceremonies that this process has completed.",
})

// holdCeremony creates the genesis from the identities of all validator pods. Nothing is written until each has attested
// its identity, and that it has no genesis, twice with the same result.
func (s *Syncer) holdCeremony(ctx context.Context, in *Input, secret []byte) (GenesisResult, error) {
	n := in.Network
	version, oldest := view.ProtocolOf(in.Pods)
	if version < chain.Version3 && in.ceremonyBlockers() == "" {
		return imageTooOld(chain.Version3, oldest), nil
	}

	identities, pending := s.collectIdentities(ctx, in, secret)
	if identities == nil {
		return pending, ctx.Err()
	}
	if waits, problems, err := in.Admit(); err != nil || waits != "" {
		return GenesisResult{Waits: waits, Problems: problems}, err
	}
	// Not earlier: a node remembers that it was private, also on the old volume of an open chain, or before its restore.
	if in.BecomesPrivate() && !in.Private {
		s.Memory.ReadyToBegin = true
		return GenesisResult{Waits: waitsForPrivatePods}, nil
	}

	confirmed, err := s.confirmNoGenesis(ctx, n)
	if err != nil {
		return GenesisResult{}, err
	}
	if !confirmed {
		return GenesisResult{Waits: "the network changed during the ceremony"}, nil
	}
	// A pod that was replaced since the first round has other keys or belongs to another network.
	identities, pending = s.collectIdentities(ctx, in, secret)
	if identities == nil {
		return pending, ctx.Err()
	}

	created, err := s.createGenesis(ctx, in, identities)
	return GenesisResult{Created: created}, err
}

// createGenesis creates the keys of the treasury and the faucet, and then the genesis that funds them.
func (s *Syncer) createGenesis(ctx context.Context, in *Input, identities []chain.Identity) (*view.Genesis, error) {
	n := in.Network
	accounts, err := s.ensureAccounts(ctx, n)
	if err != nil {
		return nil, err
	}
	g, err := desired.Genesis(n, chain.Version3, accounts, identities)
	if err != nil {
		return nil, problem.Blocked(v1alpha1.ReasonInvalidSpec, "%v", err)
	}
	created, err := s.storeGenesis(ctx, in, g, true)
	if err != nil {
		return nil, err
	}

	ceremonies.Inc()
	s.Objects.Eventf(created.ConfigMap, corev1.EventTypeNormal, "GenesisCreated", "HoldCeremony",
		"Created the genesis of %d validators: %s", len(identities), g.Hash())
	return created, nil
}

// ceremonyBlockers lists what must happen before identities can be collected; empty if nothing.
func (in *Input) ceremonyBlockers() string {
	if in.StatefulSet == nil {
		return cmp.Or(in.PodTemplate.Waits(), "the validator pods do not exist yet")
	}
	if wanted := desired.Replicas(in.Network); len(in.Pods) != int(wanted) {
		return fmt.Sprintf("%d of %d validator pods exist", len(in.Pods), wanted)
	}
	if in.wouldStartOpen() {
		return waitsForPrivatePods
	}
	var missing []string
	for i, v := range in.Pods {
		switch {
		case v.Ordinal != int32(i):
			missing = append(missing, fmt.Sprintf("validator %d has no pod", i))
		case !view.Bound(in.Claim(v.Ordinal)):
			missing = append(missing, fmt.Sprintf("the volume of validator %d is not bound", i))
		case !v.Running():
			missing = append(missing, fmt.Sprintf("validator %d does not run yet", i))
		case v.Node == nil:
			missing = append(missing, fmt.Sprintf("validator %d does not answer yet", i))
		case v.Node.State != api.StateAwaitingGenesis:
			missing = append(missing, fmt.Sprintf("validator %d is %s", i, v.Node.State))
		}
	}
	return policy.FirstOf(missing, 3, ", ", "%s")
}

// attestation is the answer of a pod to the request to prove its identity.
type attestation struct {
	identity chain.Identity
	err      error
}

func (s *Syncer) attest(ctx context.Context, n *v1alpha1.PoSNetwork, v *view.Pod, secret []byte) attestation {
	identity, err := s.Nodes.Attest(ctx, v.Pod.Status.PodIP, secret, string(n.UID), v.Ordinal)
	return attestation{identity, err}
}

// collectIdentities has every pod attest its identity, and returns the identities by ordinal. If one is missing, or has
// changed since the last collection, it returns nil, and pending says why.
func (s *Syncer) collectIdentities(
	ctx context.Context, in *Input, secret []byte,
) (identities []chain.Identity, pending GenesisResult) {
	if blockers := in.ceremonyBlockers(); blockers != "" {
		return nil, GenesisResult{Waits: blockers}
	}

	// Without blockers, the index of a pod is its ordinal.
	answers := parallel.Map(in.Pods, func(v *view.Pod) attestation { return s.attest(ctx, in.Network, v, secret) })
	for ordinal, a := range answers {
		switch {
		case noderequest.Answered(a.err):
			identities = append(identities, a.identity)
		case errors.Is(a.err, chainclient.ErrRefused):
			pending.Problems.Add(v1alpha1.ReasonIdentityRefused, "validator %d: %v", ordinal, a.err)
			pending.Waits = fmt.Sprintf("the identity of validator %d is refused", ordinal)
		case pending.Waits == "":
			pending.Waits = fmt.Sprintf("validator %d does not prove its identity yet: %s", ordinal, chainclient.Cause(a.err))
		}
	}
	if pending.Waits != "" {
		return nil, pending
	}

	if changed := s.recordIdentities(identities); changed != "" {
		return nil, GenesisResult{Waits: changed}
	}
	return identities, GenesisResult{}
}

// recordIdentities remembers identities for the next collection, and describes a change since the last one, if any.
func (s *Syncer) recordIdentities(identities []chain.Identity) (changed string) {
	m := s.Memory
	for ordinal, id := range identities[:min(len(identities), len(m.identities))] {
		if before := m.identities[ordinal]; before != id {
			changed = fmt.Sprintf("validator %d changed its identity; collecting again", ordinal)
			s.Objects.Eventf(nil, corev1.EventTypeWarning, "IdentityChanged", "HoldCeremony",
				"Validator %d changed its identity from %s to %s during the ceremony, which starts again",
				ordinal, before.Address, id.Address)
		}
	}
	m.identities = identities
	return changed
}
