package controllers

import (
	"context"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/invitation"
)

// invitationInterval is how often an invitation is read at least. It has no label of the operator, so no watch reports
// its changes.
const invitationInterval = 5 * time.Second

// joinAdvice is for a network that should take part in a chain which other owners run.
const joinAdvice = "ask an owner for an invitation, and create this PoSNetwork again with spec.join"

// recordInvitation keeps the rest of an invitation in the metadata of its genesis, which outlives the network and is
// part of each backup.
func recordInvitation(i *invitation.Invitation, m *metav1.ObjectMeta) {
	m.Annotations[desired.FingerprintAnnotation] = i.Fingerprint()
	m.Annotations[desired.PeersAnnotation] = strings.Join(i.Peers, " ")
	delete(m.Annotations, desired.TrustedBlockAnnotation)
	if i.Trusted != nil {
		m.Annotations[desired.TrustedBlockAnnotation] = i.Trusted.String()
	}
}

// lastInvitation is what recordInvitation has kept; nil: none.
func (g *storedGenesis) lastInvitation() *invitation.Invitation {
	if g == nil || g.configMap.Annotations[desired.FingerprintAnnotation] == "" {
		return nil
	}
	kept := g.configMap.Annotations
	trusted, _ := invitation.ParseBlock(kept[desired.TrustedBlockAnnotation]) // nil without one
	return &invitation.Invitation{Genesis: g.Genesis, Trusted: trusted, Peers: strings.Fields(kept[desired.PeersAnnotation])}
}

// invitedBlock is the trusted block of the invitation; zero without one, or if a later recovery may have undone it.
func (o *observation) invitedBlock() desired.TrustedBlock {
	if o.invitation == nil || o.invitation.Trusted == nil {
		return desired.TrustedBlock{}
	}
	if o.recovery.Adopted && o.recovery.MayHaveLost(o.invitation.Trusted.Height, o.invitation.Recoveries) {
		return desired.TrustedBlock{}
	}
	return desired.TrustedBlock(*o.invitation.Trusted)
}

// stillJoins reports whether a node of a network that joins has only a past state of the chain, from which no status or
// transaction may follow.
func (o *observation) stillJoins(v *podView) bool {
	begun := o.invitedBlock().Height > 0 || o.begun != ""
	return o.net.Spec.Join != nil && (v.node.State == api.StateCatchingUp || v.node.Height == 0 && begun)
}

// joinChain takes the genesis from the invitation: a network that joins never holds a ceremony. Its treasury is created
// first, and only before the join: later, a new key would hide that the one with the stake is lost.
func (r *Reconciler) joinChain(
	ctx context.Context, o *observation, d policy.GenesisDecision, secret []byte, peeringPods int32,
) (genesisResult, error) {
	var treasury chain.Address
	if o.net.Status.GenesisHash == "" && o.genesis.lastInvitation() == nil && o.net.Spec.Restore == nil {
		var err error
		treasury, err = r.ensureAccount(ctx, o.net, desired.TreasuryName(o.net.Name))
		if err != nil {
			return genesisResult{}, err
		}
	}

	switch {
	case o.invitation == nil && !d.Exists():
		return r.publishIdentities(ctx, o, secret, treasury, peeringPods)
	case o.invitation == nil || o.genesis != nil || d.Reason == v1alpha1.ReasonGenesisConflict:
		return r.followGenesisDecision(ctx, o, d, secret)
	case !d.Exists() && o.wouldStartOpen():
		return genesisResult{waits: waitsForPrivatePods}, nil
	case !d.Exists():
		confirmed, err := r.confirmNoGenesis(ctx, o.net)
		if err != nil || !confirmed {
			return genesisResult{}, err
		}
	}

	created, err := r.storeGenesis(ctx, o, o.invitation.Genesis, true)
	if err != nil {
		return genesisResult{}, err
	}
	r.Events.Eventf(o.net, created.configMap, corev1.EventTypeNormal, "InvitationAccepted", "Join",
		"Took the genesis of chain %s from the invitation with fingerprint %s", created.ChainID, o.invitation.Fingerprint())
	return genesisResult{created: created}, nil
}

// publishIdentities writes the file with which this network takes part in a genesis, once it is complete.
func (r *Reconciler) publishIdentities(
	ctx context.Context, o *observation, secret []byte, treasury chain.Address, peeringPods int32,
) (genesisResult, error) {
	attested, pending := r.collectIdentities(ctx, o, secret)
	if attested == nil {
		return pending, ctx.Err()
	}

	list := make([]invitation.Identity, len(attested))
	for i, id := range attested {
		ordinal := int32(i)
		list[i] = invitation.Identity{Identity: id, Announce: o.announced(ordinal), Treasury: treasury}
		if ordinal < peeringPods && list[i].Announce == "" {
			service := desired.PeeringName(o.net.Name, ordinal)
			return genesisResult{waits: fmt.Sprintf("Service %s has no address yet", service)}, nil
		}
	}

	file, err := invitation.MarshalIdentities(list...)
	if err != nil {
		return genesisResult{}, err
	}
	found, err := r.apply(ctx, o.net, desired.IdentityConfigMap(o.net, invitation.IdentityKey, file))
	return genesisResult{problems: found}, err
}

// invitationWaits is what a network that joins waits for while it has no genesis. identityWaits is what its identity
// file waits for.
func (o *observation) invitationWaits(identityWaits string) string {
	name, identity := o.net.Spec.Join.Invitation, desired.IdentityName(o.net.Name)
	switch {
	case o.invitation != nil || len(o.invitationProblems) > 0:
		return fmt.Sprintf("the invitation in ConfigMap %s is not accepted yet", name)
	case identityWaits != "":
		return fmt.Sprintf("ConfigMap %s is missing: apply the invitation; to begin together, wait for %s: %s",
			name, identity, identityWaits)
	}
	return fmt.Sprintf("ConfigMap %s is missing: apply the invitation; to begin together, give %s to the others", name, identity)
}
