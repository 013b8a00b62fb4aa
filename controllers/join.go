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
	"github.com/posnet/posnet/node/invitation"
)

// invitationInterval is how often an invitation is read at least. It has no label of the operator, so no watch reports its changes.
const invitationInterval = 5 * time.Second

// joinAdvice is for a network that should take part in a chain which other owners run.
const joinAdvice = "ask an owner for an invitation, and create this PoSNetwork again with spec.join"

// recordInvitation keeps the rest of an invitation in the metadata of its genesis, which outlives the network and is part of each backup.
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

// invitedBlock is the trusted block of the invitation; zero without one.
func (o *observation) invitedBlock() desired.TrustedBlock {
	if o.invitation == nil || o.invitation.Trusted == nil {
		return desired.TrustedBlock{}
	}
	return desired.TrustedBlock(*o.invitation.Trusted)
}

// stillJoins reports whether a node of a network that joins has only a past state of the chain, from which no status or transaction may follow.
func (o *observation) stillJoins(v *podView) bool {
	begun := o.invitedBlock().Height > 0 || o.net.Status.Height > 0
	return o.net.Spec.Join != nil && (v.node.State == policy.StateCatchingUp || v.node.Height == 0 && begun)
}

// joinGenesis is ensureGenesis for a network that joins, which never holds a ceremony. Its treasury is created first, and only before the join:
// later, a new key would hide that the one with the stake is lost.
func (p *pass) joinGenesis(ctx context.Context) (err error) {
	r, o, d := p.r, p.o, p.d.genesis
	var treasury chain.Address
	if o.net.Status.GenesisHash == "" && o.genesis.lastInvitation() == nil {
		if treasury, err = r.ensureAccount(ctx, o.net, desired.TreasuryName(o.net.Name)); err != nil {
			return err
		}
	}
	switch {
	case o.invitation == nil && !d.Exists():
		return p.publishIdentities(ctx, treasury)
	case o.invitation == nil || o.genesis != nil || d.Reason == v1alpha1.ReasonGenesisConflict:
		return p.ensureGenesis(ctx)
	case !d.Exists():
		if ok, err := r.confirmNoGenesis(ctx, o.net); !ok {
			return err
		}
	}
	if err = p.storeGenesis(ctx, o.invitation.Genesis, true); err == nil {
		r.Events.Eventf(o.net, p.o.genesis.configMap, corev1.EventTypeNormal, "InvitationAccepted", "Join",
			"Took the genesis of chain %s from the invitation with fingerprint %s", p.o.genesis.ChainID, o.invitation.Fingerprint())
	}
	return err
}

// publishIdentities writes the file with which this network takes part in a genesis, once it is complete; or it records what that waits for.
func (p *pass) publishIdentities(ctx context.Context, treasury chain.Address) error {
	attested := p.collectIdentities(ctx)
	if attested == nil {
		return ctx.Err()
	}
	list := make([]invitation.Identity, len(attested))
	for i, id := range attested {
		list[i] = invitation.Identity{Identity: id, Announce: p.o.announced(int32(i)), Treasury: treasury}
		if int32(i) < p.d.reachable(p.o) && list[i].Announce == "" {
			p.d.ceremonyWaits = fmt.Sprintf("Service %s has no address yet", desired.PeeringName(p.o.net.Name, int32(i)))
			return nil
		}
	}
	file, err := invitation.MarshalIdentities(list...)
	if err != nil {
		return err
	}
	return p.r.apply(ctx, p.o.net, desired.IdentityConfigMap(p.o.net, invitation.IdentityKey, file), p.found)
}

// invitationWaits is what a network that joins waits for while it has no genesis.
func (d *decision) invitationWaits(o *observation) string {
	name, identity := o.net.Spec.Join.Invitation, desired.IdentityName(o.net.Name)
	switch {
	case o.invitation != nil || len(o.invitationProblems) > 0:
		return fmt.Sprintf("the invitation in ConfigMap %s is not accepted yet", name)
	case d.ceremonyWaits != "":
		return fmt.Sprintf("ConfigMap %s is missing: apply the invitation; to begin together, wait for %s: %s", name, identity, d.ceremonyWaits)
	}
	return fmt.Sprintf("ConfigMap %s is missing: apply the invitation; to begin together, give %s to the others", name, identity)
}
