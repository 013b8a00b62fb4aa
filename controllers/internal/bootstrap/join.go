package bootstrap

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/invitation"
)

// joinChain takes the genesis from the invitation: a network that joins never holds a ceremony. Its treasury is created
// first, and only before the join: later, a new key would hide that the one with the stake is lost.
func (s *Syncer) joinChain(
	ctx context.Context, in *Input, d policy.GenesisDecision, secret []byte, peeringPods int32,
) (GenesisResult, error) {
	// Before the treasury: a new key would take the place of the one that belongs to the old volumes.
	if pending, err := in.admitJoin(d); err != nil || pending.Waits != "" {
		return pending, err
	}

	var treasury chain.Address
	if in.Network.Status.GenesisHash == "" && in.Genesis.LastInvitation() == nil && in.Network.Spec.Restore == nil {
		var err error
		treasury, err = s.ensureAccount(ctx, in.Network, desired.TreasuryName(in.Network.Name))
		if err != nil {
			return GenesisResult{}, err
		}
	}

	switch {
	case in.Invitation == nil && !d.Exists():
		return s.publishIdentities(ctx, in, secret, treasury, peeringPods)
	case in.Invitation == nil || in.Genesis != nil || d.Reason == v1alpha1.ReasonGenesisConflict:
		return s.followGenesisDecision(ctx, in, d, secret)
	case !d.Exists() && in.wouldStartOpen():
		return GenesisResult{Waits: waitsForPrivatePods}, nil
	case !d.Exists():
		if pending, supported := in.supportsInvitation(); !supported {
			return pending, nil
		}
		confirmed, err := s.confirmNoGenesis(ctx, in.Network)
		if err != nil || !confirmed {
			return GenesisResult{}, err
		}
	}

	created, err := s.storeGenesis(ctx, in, in.Invitation.Genesis, true)
	if err != nil {
		return GenesisResult{}, err
	}
	s.Objects.Eventf(created.ConfigMap, corev1.EventTypeNormal, "InvitationAccepted", "Join",
		"Imported the genesis of chain %s from the invitation with fingerprint %s", created.ChainID, in.Invitation.Fingerprint())
	return GenesisResult{Created: created}, nil
}

// admitJoin says what a network waits for that would join with new keys beside the volumes of an earlier one.
func (in *Input) admitJoin(d policy.GenesisDecision) (pending GenesisResult, _ error) {
	if d.Action != policy.HoldCeremony || in.Network.Spec.Restore != nil {
		return GenesisResult{}, nil
	}
	refusal, err := in.AdmitJoin()
	if err != nil || len(refusal) == 0 {
		return GenesisResult{}, err
	}

	// A pod may be starting on an old volume without a mark. Its node will then report the genesis.
	if blockers := in.ceremonyBlockers(); blockers != "" {
		return GenesisResult{Waits: blockers}, nil
	}
	return GenesisResult{Waits: refusal[0].Message, Problems: refusal}, nil
}

// publishIdentities writes the file with which this network takes part in a genesis, once it is complete.
func (s *Syncer) publishIdentities(
	ctx context.Context, in *Input, secret []byte, treasury chain.Address, peeringPods int32,
) (GenesisResult, error) {
	attested, pending := s.collectIdentities(ctx, in, secret)
	if attested == nil {
		return pending, ctx.Err()
	}

	list := make([]invitation.Identity, len(attested))
	for i, id := range attested {
		ordinal := int32(i)
		list[i] = invitation.Identity{Identity: id, Announce: in.Peers.Announced(ordinal), Treasury: treasury}
		if ordinal < peeringPods && list[i].Announce == "" {
			service := desired.PeeringName(in.Network.Name, ordinal)
			return GenesisResult{Waits: fmt.Sprintf("Service %s has no address yet", service)}, nil
		}
	}

	file, err := invitation.MarshalIdentities(list...)
	if err != nil {
		return GenesisResult{}, err
	}
	found, err := s.Objects.Apply(ctx, desired.IdentityConfigMap(in.Network, invitation.IdentityKey, file))
	return GenesisResult{Problems: found}, err
}

// InvitationWaits is what a network that joins waits for while it has no genesis. identityWaits is what its identity
// file waits for.
func (in *Input) InvitationWaits(identityWaits string) string {
	name, identity := in.Network.Spec.Join.Invitation, desired.IdentityName(in.Network.Name)
	switch {
	case in.Invitation != nil || len(in.InvitationProblems) > 0:
		return fmt.Sprintf("the invitation in ConfigMap %s is not accepted yet", name)
	case identityWaits != "":
		return fmt.Sprintf("ConfigMap %s is missing: apply the invitation; to begin together, wait for %s: %s",
			name, identity, identityWaits)
	}
	return fmt.Sprintf("ConfigMap %s is missing: apply the invitation; to begin together, give %s to the others", name, identity)
}
