package controllers

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/chain"
)

const (
	// upgradeNotice is how long before its height nodes can read of an upgrade. An annotation has their kubelets
	// refresh what they read within seconds; the chain waits at the height for those that have not.
	upgradeNotice = time.Minute
	// leastNotice is the same in blocks, for chains that are idle now and may become busy.
	leastNotice = 50
	// paceInterval is over which the pace of the chain is measured.
	paceInterval = 10 * time.Second
)

// upgradeDecision is when the chain switches to the version of the protocol in spec.upgrade.
type upgradeDecision struct {
	schedule string     // VERSION@HEIGHT, as nodes read it; empty if no upgrade is scheduled
	waits    string     // what scheduling waits for
	pace     paceSample // for the next decision
}

// paceSample is a height of the chain and the time at which it was seen.
type paceSample struct {
	height uint64
	at     time.Time
}

// upgradePending reports whether spec.upgrade asks for a newer version of the protocol than the chain has.
func (o *observation) upgradePending() bool {
	want := o.net.Spec.Upgrade
	if want == nil || want.Version <= chain.Version3 && o.beginsWithVersion3() {
		return false
	}
	return o.decideGenesis().Exists() && o.chainProtocol() < uint64(want.Version)
}

// decideUpgrade chooses the height from which nodes vote for a newer version of the protocol. Once scheduled it stays,
// even if some are offline: nodes that vote for different versions would halt the chain. It is kept in the ConfigMap
// from which they read it.
func (o *observation) decideUpgrade(pace paceSample, now time.Time) (d upgradeDecision, found problems) {
	d.pace = pace
	if !o.upgradePending() {
		return d, nil
	}
	want := o.net.Spec.Upgrade

	scheduled := scheduledHeight(o.scheduledUpgrade, want.Version)
	if scheduled > 0 && (want.Height == 0 || uint64(want.Height) == scheduled) {
		d.schedule = upgradeSchedule(want.Version, scheduled)
		return d, nil
	}
	if o.chain == nil {
		return d, nil
	}

	switch why, passes := o.upgradeRefused(want); {
	case passes:
		d.waits = why
	case why != "":
		found.add(v1alpha1.ReasonUpgradeRefused,
			"the chain stays at version %d of the protocol: %s; see docs/upgrading.md#upgrade-the-protocol",
			o.chainProtocol(), why)
	case want.Height > 0:
		d.schedule = upgradeSchedule(want.Version, uint64(want.Height))
	case pace.at.IsZero() || now.Sub(pace.at) > time.Hour:
		d.pace = paceSample{height: o.chain.status.Height, at: now} // start to measure
	case now.Sub(pace.at) >= paceInterval:
		d.schedule = upgradeSchedule(want.Version, pace.heightAfterNotice(o.chain.status.Height, now))
	}
	return d, found
}

// heightAfterNotice is a height that the chain, at its pace since the sample, does not reach before the notice ends.
func (since paceSample) heightAfterNotice(height uint64, now time.Time) uint64 {
	blocks := height - min(height, since.height)
	took := now.Sub(since.at)
	return height + max(leastNotice, chain.MulDiv(blocks, uint64(upgradeNotice), uint64(took)))
}

// upgradeSchedule is the value of desired.UpgradeKey.
func upgradeSchedule(version int64, height uint64) string {
	return fmt.Sprintf("%d@%d", version, height)
}

// scheduledHeight is the height at which nodes switch to a version, by the value of desired.UpgradeKey; 0: none.
func scheduledHeight(value string, version int64) uint64 {
	text, ok := strings.CutPrefix(value, strconv.FormatInt(version, 10)+"@")
	height, err := strconv.ParseUint(text, 10, 64)
	if !ok || err != nil {
		return 0
	}
	return height
}

// chainProtocol is the version of the protocol that the chain has, as its nodes report; 1 if they are too old to.
func (o *observation) chainProtocol() uint64 {
	version := uint64(1)
	if o.chain != nil {
		version = o.chain.protocol
	}
	for _, v := range o.pods {
		if v.node != nil && v.node.Protocol != nil {
			version = max(version, v.node.Protocol.Version)
		}
	}
	return version
}

// upgradeRefused is why the chain must not move to a version now, and whether that passes by itself; empty: it can.
// Nodes without support stop at its first height, so all pods need it, and five sixths of all stake: then finality
// survives if some are offline then.
func (o *observation) upgradeRefused(want *v1alpha1.UpgradeSpec) (why string, passes bool) {
	var changing, tooOld []int32
	supporting, total := uint64(0), o.chain.validators.TotalStake
	for _, v := range o.pods {
		switch {
		case v.node == nil || o.outdated(v, o.templates):
			changing = append(changing, v.ordinal)
		case v.supportedProtocol() < uint64(want.Version):
			tooOld = append(tooOld, v.ordinal)
		default:
			supporting += o.validator(v.node.Address).Stake
		}
	}
	switch wanted := int(desired.Replicas(o.net)); {
	case len(changing) > 0:
		return "waiting for " + policy.Names(changing) + " to answer on the newest template", true
	case len(o.pods) < wanted:
		return fmt.Sprintf("only %d of %d pods exist", len(o.pods), wanted), true
	case o.chainProtocol()+1 < uint64(want.Version):
		return fmt.Sprintf("it cannot skip a version: set spec.upgrade.version to %d first", o.chainProtocol()+1), false
	case len(tooOld) > 0:
		return fmt.Sprintf("the image of %s does not support version %d: give them a newer one",
			policy.Names(tooOld), want.Version), false
	case want.Height == 0 && 6*supporting < 5*total: // with a height, all owners have agreed on it
		return fmt.Sprintf("pods with %s of %s POS support version %d, and 5/6 must; "+
			"if the validators of others support it, agree with their owners on a height and set spec.upgrade.height",
			pos(supporting), pos(total), want.Version), false
	}
	return "", false
}

// supportedProtocol is the newest version of the protocol that a node supports; 1 for an older image, which does not
// report it.
func (v *podView) supportedProtocol() uint64 {
	if v.node == nil || v.node.Protocol == nil {
		return 1
	}
	return max(1, v.node.Protocol.Known)
}

// protocolOf is the newest version that every pod supports, and which pods support no newer one.
func protocolOf(pods []*podView) (version uint64, last []int32) {
	for _, v := range pods {
		switch known := v.supportedProtocol(); {
		case version == 0 || known < version:
			version, last = known, []int32{v.ordinal}
		case known == version:
			last = append(last, v.ordinal)
		}
	}
	return version, last
}

// protocolStatus is the version of the chain, and what an upgrade to the next one needs, by the pods that report a
// genesis; nil without one.
func protocolStatus(running []*podView, waits string) *v1alpha1.ProtocolStatus {
	if len(running) == 0 {
		return nil
	}
	var wanting []int32
	version, newest, height := uint64(1), uint64(chain.HeaderVersion), uint64(0)
	for _, v := range running {
		newest = max(newest, v.supportedProtocol())
		if p := v.node.Protocol; p != nil {
			version = max(version, p.Version)
			if p.Upgrade > 0 {
				wanting, height = append(wanting, v.ordinal), max(height, p.Upgrade)
			}
		}
	}
	const manual = "docs/upgrading.md#upgrade-the-protocol"
	known, last := protocolOf(running)
	var message string
	switch {
	case waits != "":
		message = fmt.Sprintf("version %d is pending: %s", version+1, waits)
	case newest <= version:
		message = "the newest that the nodes support"
	case known <= version:
		message = fmt.Sprintf("version %d is possible once the image of %s is newer, see %s",
			version+1, policy.Names(last), manual)
	case len(wanting) == 0:
		message = fmt.Sprintf("the nodes support version %d; spec.upgrade switches the chain to it, see %s", version+1, manual)
	case len(wanting) < len(running):
		message = fmt.Sprintf("only %s would switch to version %d at height %d, see %s",
			policy.Names(wanting), version+1, height, manual)
	default:
		message = fmt.Sprintf("the nodes switch to version %d at height %d", version+1, height)
	}
	return &v1alpha1.ProtocolStatus{Version: int64(version), Message: truncate(message, 512)}
}
