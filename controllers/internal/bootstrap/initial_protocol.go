package bootstrap

import (
	"strconv"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/lists"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/chain"
)

// InitialProtocol is the version of the protocol that the chain has from its first block; 0 if that is unknown, or the
// version of its genesis. Only the network's own ceremony decides it, or the invitation of a new chain, so a chain that
// exists is never upgraded. A ceremony takes the newest version that all pods support.
func (in *Input) InitialProtocol() uint64 {
	if in.Genesis != nil {
		version, _ := strconv.ParseUint(in.Genesis.ConfigMap.Annotations[desired.InitialProtocolAnnotation], 10, 64)
		return version
	}

	if in.Invitation != nil {
		return in.Invitation.Genesis.Protocol
	}

	// Pods that wait for a backup have no genesis either. If they read of version 4 meanwhile, they would switch the
	// restored chain to it unasked.
	spec := &in.Network.Spec
	beginsAnew := spec.Join == nil && spec.Restore == nil && spec.Recovery == nil
	holdsCeremony := beginsAnew && in.GenesisDecision().Action == policy.HoldCeremony && in.ceremonyBlockers() == ""
	supported, _ := view.ProtocolOf(in.Pods)
	if !holdsCeremony || supported < chain.Version3 {
		return 0
	}
	return min(supported, chain.HeaderVersion)
}

// InitialUpgrade is the value of desired.UpgradeKey with which a chain begins; empty if it needs none. It is written
// before the genesis, so that the nodes have it for their first block. Unlike spec.upgrade, it delays no rollout.
func (in *Input) InitialUpgrade() string {
	version := in.InitialProtocol()
	if version == 0 {
		return ""
	}
	return view.UpgradeSchedule(int64(version), 1)
}

// supportsInvitation reports whether the pods can begin the invitation's chain with its version, which every supported
// release can for version 3. A node ignores an upgrade that it does not know, and would vote for a chain of version 2.
func (in *Input) supportsInvitation() (pending GenesisResult, supported bool) {
	version := in.Invitation.Genesis.Protocol
	if version <= chain.Version3 {
		return GenesisResult{}, true
	}

	answering := lists.Filter(in.Pods, func(v *view.Pod) bool { return v.Node != nil })
	switch known, oldest := view.ProtocolOf(answering); {
	case len(answering) == 0:
		return GenesisResult{Waits: "no validator answers yet"}, false
	case known < version:
		return imageTooOld(version, oldest), false
	}
	return GenesisResult{}, true
}

// imageTooOld is the result for a new chain whose version some pods do not support.
func imageTooOld(version uint64, pods []int32) GenesisResult {
	tooOld := problem.New(v1alpha1.ReasonInvalidSpec,
		"a new chain needs version %d of the protocol, which the image of %s does not support: "+
			"set spec.image to a newer release, and the chain begins", version, policy.Names(pods))
	return GenesisResult{Waits: "the image is too old for a new chain", Problems: problem.List{tooOld}}
}
