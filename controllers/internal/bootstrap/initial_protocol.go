package bootstrap

import (
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/chain"
)

// BeginsWithVersion3 reports whether the chain has version 3 of the protocol from its first block. Only the network's
// own ceremony decides that, or the invitation of a new chain, so a chain that exists is never upgraded.
func (in *Input) BeginsWithVersion3() bool {
	if in.Genesis != nil {
		return in.Genesis.ConfigMap.Annotations[desired.InitialProtocolAnnotation] == "3"
	}

	if in.Invitation != nil {
		return in.Invitation.Genesis.Protocol == chain.Version3
	}

	holdsCeremony := in.Network.Spec.Join == nil && in.GenesisDecision().Action == policy.HoldCeremony && in.ceremonyBlockers() == ""
	supported, _ := view.ProtocolOf(in.Pods)
	return holdsCeremony && supported >= chain.Version3
}

// InitialUpgrade is the value of desired.UpgradeKey with which a chain begins; empty if it needs none. It is written
// before the genesis, so that the nodes have it for their first block. Unlike spec.upgrade, it delays no rollout.
func (in *Input) InitialUpgrade() string {
	if !in.BeginsWithVersion3() {
		return ""
	}
	return view.UpgradeSchedule(chain.Version3, 1)
}
