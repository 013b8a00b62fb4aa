package controllers

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/parallel"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// holdCeremony creates the genesis from the identities of all validator pods. Nothing is written until each has attested
// its identity, and that it has no genesis, twice with the same result.
func (r *Reconciler) holdCeremony(ctx context.Context, o *observation, secret []byte) (genesisResult, error) {
	n := o.net
	version, oldest := protocolOf(o.pods)
	if n.Spec.Params.Staking != nil && version < 2 && o.ceremonyBlockers() == "" {
		tooOld := problem(v1alpha1.ReasonInvalidSpec,
			"spec.params.staking needs version 2 of the protocol, which the image of %s does not support: "+
				"set spec.image to a newer release, and the chain begins", policy.Names(oldest))
		return genesisResult{waits: "the image is too old for spec.params.staking", problems: problems{tooOld}}, nil
	}

	identities, pending := r.collectIdentities(ctx, o, secret)
	if identities == nil {
		return pending, ctx.Err()
	}
	confirmed, err := r.confirmNoGenesis(ctx, n)
	if err != nil {
		return genesisResult{}, err
	}
	if !confirmed {
		return genesisResult{waits: "the network changed during the ceremony"}, nil
	}
	// A pod that was replaced since the first round has other keys or belongs to another network.
	identities, pending = r.collectIdentities(ctx, o, secret)
	if identities == nil {
		return pending, ctx.Err()
	}

	created, err := r.createGenesis(ctx, o, version, identities)
	return genesisResult{created: created}, err
}

// createGenesis creates the keys of the treasury and the faucet, and then the genesis that funds them.
func (r *Reconciler) createGenesis(
	ctx context.Context, o *observation, version uint64, identities []chain.Identity,
) (*storedGenesis, error) {
	n := o.net
	accounts, err := r.ensureAccounts(ctx, n)
	if err != nil {
		return nil, err
	}
	g, err := desired.Genesis(n, version, accounts, identities)
	if err != nil {
		return nil, blocked(v1alpha1.ReasonInvalidSpec, "%v", err)
	}
	created, err := r.storeGenesis(ctx, o, g, true)
	if err != nil {
		return nil, err
	}

	ceremonies.Inc()
	r.Events.Eventf(n, created.configMap, corev1.EventTypeNormal, "GenesisCreated", "HoldCeremony",
		"Created the genesis of %d validators: %s", len(identities), g.Hash())
	if warning := g.Params.Warning(); warning != "" && !o.beginsWithVersion3() {
		r.Events.Eventf(n, nil, corev1.EventTypeWarning, "RulesAtRisk", "HoldCeremony", "spec.params: %s", warning)
	}
	return created, nil
}

// ceremonyBlockers lists what must happen before identities can be collected; empty if nothing.
func (o *observation) ceremonyBlockers() string {
	if o.set == nil {
		return cmp.Or(templateWaits(o), "the validator pods do not exist yet")
	}
	if wanted := desired.Replicas(o.net); len(o.pods) != int(wanted) {
		return fmt.Sprintf("%d of %d validator pods exist", len(o.pods), wanted)
	}
	if o.wouldStartOpen() {
		return waitsForPrivatePods
	}
	var missing []string
	for i, v := range o.pods {
		switch {
		case v.ordinal != int32(i):
			missing = append(missing, fmt.Sprintf("validator %d has no pod", i))
		case !bound(o.claim(v.ordinal)):
			missing = append(missing, fmt.Sprintf("the volume of validator %d is not bound", i))
		case !v.running():
			missing = append(missing, fmt.Sprintf("validator %d does not run yet", i))
		case v.node == nil:
			missing = append(missing, fmt.Sprintf("validator %d does not answer yet", i))
		case v.node.State != api.StateAwaitingGenesis:
			missing = append(missing, fmt.Sprintf("validator %d is %s", i, v.node.State))
		}
	}
	return policy.FirstOf(missing, 3, ", ", "%s")
}

// attestation is the answer of a pod to the request to prove its identity.
type attestation struct {
	identity chain.Identity
	err      error
}

func (r *Reconciler) attest(ctx context.Context, n *v1alpha1.PoSNetwork, v *podView, secret []byte) attestation {
	identity, err := r.Nodes.Attest(ctx, v.pod.Status.PodIP, secret, string(n.UID), v.ordinal)
	return attestation{identity, err}
}

// collectIdentities has every pod attest its identity, and returns the identities by ordinal. If one is missing, or has
// changed since the last collection, it returns nil, and pending says why.
func (r *Reconciler) collectIdentities(
	ctx context.Context, o *observation, secret []byte,
) (identities []chain.Identity, pending genesisResult) {
	if blockers := o.ceremonyBlockers(); blockers != "" {
		return nil, genesisResult{waits: blockers}
	}

	// Without blockers, the index of a pod is its ordinal.
	answers := parallel.Map(o.pods, func(v *podView) attestation { return r.attest(ctx, o.net, v, secret) })
	for ordinal, a := range answers {
		switch {
		case answered(a.err):
			identities = append(identities, a.identity)
		case errors.Is(a.err, chainclient.ErrRefused):
			pending.problems.add(v1alpha1.ReasonIdentityRefused, "validator %d: %v", ordinal, a.err)
			pending.waits = fmt.Sprintf("the identity of validator %d is refused", ordinal)
		case pending.waits == "":
			pending.waits = fmt.Sprintf("validator %d does not prove its identity yet: %s", ordinal, chainclient.Cause(a.err))
		}
	}
	if pending.waits != "" {
		return nil, pending
	}

	if changed := r.recordIdentities(o.net, identities); changed != "" {
		return nil, genesisResult{waits: changed}
	}
	return identities, genesisResult{}
}

// recordIdentities remembers identities for the next collection, and describes a change since the last one, if any.
func (r *Reconciler) recordIdentities(n *v1alpha1.PoSNetwork, identities []chain.Identity) (changed string) {
	m := r.memoryOf(n)
	for ordinal, id := range identities[:min(len(identities), len(m.identities))] {
		if before := m.identities[ordinal]; before != id {
			changed = fmt.Sprintf("validator %d changed its identity; collecting again", ordinal)
			r.Events.Eventf(n, nil, corev1.EventTypeWarning, "IdentityChanged", "HoldCeremony",
				"Validator %d changed its identity from %s to %s during the ceremony, which starts again",
				ordinal, before.Address, id.Address)
		}
	}
	m.identities = identities
	return changed
}
