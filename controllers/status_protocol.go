package controllers

import (
	"fmt"
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/internal/upgrade"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// fillProtocol sets status.protocol and the condition ProtocolCurrent, by the pods that report a genesis. It needs
// status.restore and status.recovery.
func (r *Reconciler) fillProtocol(network *v1alpha1.PoSNetwork, running []*view.Pod, d upgrade.Decision, next *v1alpha1.PoSNetworkStatus) {
	status := protocolStatus(running, d)
	if status == nil {
		return
	}
	next.Protocol = status

	fill := func(message string) {
		r.fillFault(network, next, true, v1alpha1.ConditionProtocolCurrent, v1alpha1.ReasonProtocolOutdated, message)
	}
	if known, _ := view.ProtocolOf(running); known <= uint64(status.Version) {
		fill("")
		return
	}

	// A silent pod may have an older image, and a pod that catches up has the version of its own last block.
	hasTip := func(v *view.Pod) bool { return v.Node.State == api.StateRunning && v.Node.Height > 0 }
	if len(running) < int(desired.Replicas(network)) || !slices.ContainsFunc(running, hasTip) {
		return
	}
	message := fmt.Sprintf("the chain has version %d of the protocol", status.Version)
	if next.Restore != nil || next.Recovery != nil { // the lost blocks are the only record of a lost switch
		message += ", and if its restore or recovery has gone back before a switch, it must switch again"
	}
	fill(message + ": " + status.Message)
}

// protocolStatus is the version of the chain, and what an upgrade to the next one needs, by the pods that report a
// genesis; nil without one.
func protocolStatus(running []*view.Pod, d upgrade.Decision) *v1alpha1.ProtocolStatus {
	if len(running) == 0 {
		return nil
	}
	var wanting []int32
	version, newest, height, tip := uint64(1), uint64(chain.HeaderVersion), uint64(0), uint64(0)
	for _, v := range running {
		newest, tip = max(newest, v.SupportedProtocol()), max(tip, v.Node.Height)
		if p := v.Node.Protocol; p != nil {
			version = max(version, p.Version)
			if p.Upgrade > 0 {
				wanting, height = append(wanting, v.Ordinal), max(height, p.Upgrade)
			}
		}
	}
	const manual = "docs/upgrading.md#upgrade-the-protocol"
	known, last := view.ProtocolOf(running)
	var message string
	switch {
	case d.Waits != "":
		message = "spec.upgrade is pending: " + d.Waits
	case newest <= version:
		message = "the newest that the nodes support"
	case known <= version:
		message = fmt.Sprintf("version %d is possible once the image of %s is newer, see %s",
			version+1, policy.Names(last), manual)
	case len(wanting) == 0 && d.Schedule != "":
		message = fmt.Sprintf("the switch is scheduled as %s, which the nodes have yet to read", d.Schedule)
	case len(wanting) == 0:
		message = fmt.Sprintf("the nodes support version %d: set spec.upgrade.version to %d%s; "+
			"with other owners, also set the height that all agree on, see %s", known, version+1, laterSteps(version+1, known), manual)
	case tip == 0 && height == 1: // which may skip a version
		message = "the first block brings a newer version"
	case len(wanting) < len(running):
		message = fmt.Sprintf("only %s would switch to version %d at height %d, see %s",
			policy.Names(wanting), version+1, height, manual)
	default:
		message = fmt.Sprintf("the nodes switch to version %d at height %d", version+1, height)
	}
	return &v1alpha1.ProtocolStatus{Version: int64(version), Message: problem.Truncate(message, 512)}
}

// laterSteps names the versions after the next one, since none can be skipped.
func laterSteps(next, known uint64) (text string) {
	for version := next + 1; version <= known; version++ {
		text += fmt.Sprintf(", and after that switch to %d", version)
	}
	return text
}
