package controllers

import (
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/chain"
)

// beginsWithVersion3 reports whether the chain has version 3 of the protocol from its first block. Only the network's
// own ceremony decides that, so a chain whose genesis is restored or comes from an invitation is never upgraded.
func (o *observation) beginsWithVersion3() bool {
	if o.genesis != nil {
		return o.genesis.configMap.Annotations[desired.InitialProtocolAnnotation] == "3"
	}

	spec := &o.net.Spec
	holdsCeremony := spec.Join == nil && o.decideGenesis().Action == policy.HoldCeremony && o.ceremonyBlockers() == ""
	allowed := spec.InitialProtocol == 0 || spec.InitialProtocol >= chain.Version3
	supported, _ := protocolOf(o.pods)
	return holdsCeremony && allowed && supported >= chain.Version3
}

// initialUpgrade is the value of desired.UpgradeKey with which a chain begins; empty if it needs none. It is written
// before the genesis, so that the nodes have it for their first block. Unlike spec.upgrade, it delays no rollout.
func (o *observation) initialUpgrade() string {
	if !o.beginsWithVersion3() {
		return ""
	}
	return upgradeSchedule(chain.Version3, 1)
}
