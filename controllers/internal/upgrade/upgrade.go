// Package upgrade decides at which height the chain switches to the version of the protocol in spec.upgrade.
package upgrade

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/chain"
)

// Input is the part of a [view.Observation] on which this package depends.
type Input struct {
	*view.Cluster
	Validators       *view.Validators
	PodTemplate      *view.PodTemplate
	Chain            *view.Chain
	ScheduledUpgrade string
	// Resuming means that a restore or a recovery is under way, up to its last empty block.
	Resuming bool
}

const (
	// upgradeNotice is how long before its height nodes can read of an upgrade. An annotation has their kubelets
	// refresh what they read within seconds; the chain waits at the height for those that have not.
	upgradeNotice = time.Minute
	// leastNotice is the same in blocks, for chains that are idle now and may become busy.
	leastNotice = 50
	// paceInterval is over which the pace of the chain is measured.
	paceInterval = 10 * time.Second
)

// choosingHeight is what scheduling waits for while the pace of the chain is measured.
const choosingHeight = "the operator chooses a height"

// Decision is when the chain switches to the version of the protocol in spec.upgrade.
type Decision struct {
	Schedule string     // VERSION@HEIGHT, as nodes read it; empty if no upgrade is scheduled
	Waits    string     // what scheduling waits for
	Pace     PaceSample // for the next decision
}

// PaceSample is a height of the chain and the time at which it was seen.
type PaceSample struct {
	height uint64
	at     time.Time
}

// upgradePending reports whether spec.upgrade asks for a newer version of the protocol than the chain has.
func (in *Input) upgradePending(initial uint64) bool {
	want := in.Network.Spec.Upgrade
	if want == nil || uint64(want.Version) <= initial {
		return false
	}
	return in.GenesisDecision().Exists() && in.Validators.Protocol() < uint64(want.Version)
}

// Decide chooses the height from which nodes vote for a newer version of the protocol. Once scheduled it stays,
// even if some are offline: nodes that vote for different versions would halt the chain. It is kept in the ConfigMap
// from which they read it. initial is the version that the nodes are told to give the first block, or 0.
func (in *Input) Decide(pace PaceSample, initial uint64, now time.Time) (d Decision, found problem.List) {
	d.Pace = pace
	if !in.upgradePending(initial) {
		return d, nil
	}
	want := in.Network.Spec.Upgrade

	scheduled := ScheduledHeight(in.ScheduledUpgrade, want.Version)
	if scheduled > 0 && (want.Height == 0 || uint64(want.Height) == scheduled) {
		d.Schedule = view.UpgradeSchedule(want.Version, scheduled)
		return d, nil
	}
	if in.Chain == nil {
		return d, nil
	}
	// The stake is still that of lost validators. And empty blocks come so fast that their pace would put the switch days
	// ahead, with no pod replaced until then. An agreed height cannot wait, since other owners switch there.
	if in.Resuming && want.Height == 0 {
		return Decision{Waits: "the restore or recovery ends first"}, nil
	}

	switch why, passes := in.upgradeRefused(want, initial); {
	case passes:
		d.Waits = why
	case why != "":
		d.Waits = why
		found.Add(v1alpha1.ReasonUpgradeRefused,
			"the chain stays at version %d of the protocol: %s; see docs/upgrading.md#upgrade-the-protocol",
			in.Validators.Protocol(), why)
	case want.Height > 0:
		d.Schedule = view.UpgradeSchedule(want.Version, uint64(want.Height))
	case pace.at.IsZero() || now.Sub(pace.at) > time.Hour:
		d.Waits, d.Pace = choosingHeight, PaceSample{height: in.Chain.Status.Height, at: now}
	case now.Sub(pace.at) < paceInterval:
		d.Waits = choosingHeight
	default:
		d.Schedule = view.UpgradeSchedule(want.Version, pace.heightAfterNotice(in.Chain.Status.Height, now))
	}
	return d, found
}

// heightAfterNotice is a height that the chain, at its pace since the sample, does not reach before the notice ends.
func (since PaceSample) heightAfterNotice(height uint64, now time.Time) uint64 {
	blocks := height - min(height, since.height)
	took := now.Sub(since.at)
	return height + max(leastNotice, chain.MulDiv(blocks, uint64(upgradeNotice), uint64(took)))
}

// ScheduledHeight is the height at which nodes switch to a version, by the value of desired.UpgradeKey; 0: none.
func ScheduledHeight(value string, version int64) uint64 {
	text, ok := strings.CutPrefix(value, strconv.FormatInt(version, 10)+"@")
	height, err := strconv.ParseUint(text, 10, 64)
	if !ok || err != nil {
		return 0
	}
	return height
}

// upgradeRefused is why the chain must not move to a version now, and whether that passes by itself; empty: it can.
// Nodes without support stop at its first height, so all pods need it, and five sixths of all stake: then finality
// survives if some are offline then.
func (in *Input) upgradeRefused(want *v1alpha1.UpgradeSpec, initial uint64) (why string, passes bool) {
	var changing, tooOld []int32
	supporting, total := uint64(0), in.Chain.Validators.TotalStake
	for _, v := range in.Pods {
		switch {
		case v.Node == nil || in.PodTemplate.Outdated(v):
			changing = append(changing, v.Ordinal)
		case v.SupportedProtocol() < uint64(want.Version):
			tooOld = append(tooOld, v.Ordinal)
		default:
			supporting += in.Validators.Get(v.Node.Address).Stake
		}
	}

	current := in.Validators.Protocol()
	isNewChain := in.Chain.Status.Height == 0 && current == 2 // block 1 may have any later version
	isForFirstBlock := isNewChain && want.Height == 1
	switch wanted := int(desired.Replicas(in.Network)); {
	case len(changing) > 0:
		return "waiting for " + policy.Names(changing) + " to answer on the newest template", true
	case len(in.Pods) < wanted:
		return fmt.Sprintf("only %d of %d pods exist", len(in.Pods), wanted), true
	case isNewChain && initial > 0 && !isForFirstBlock: // nodes read only one upgrade, and need the initial one
		return "waiting for the first block", true
	case current+1 < uint64(want.Version) && !isForFirstBlock:
		return fmt.Sprintf("it cannot skip a version: set spec.upgrade.version to %d first", current+1), false
	case len(tooOld) > 0:
		return fmt.Sprintf("the image of %s does not support version %d: give them a newer one",
			policy.Names(tooOld), want.Version), false
	case want.Height == 0 && 6*supporting < 5*total: // with a height, all owners have agreed on it
		return fmt.Sprintf("pods with %s of %s POS support version %d, and 5/6 must; "+
			"if the validators of others support it, agree with their owners on a height and set spec.upgrade.height",
			view.POS(supporting), view.POS(total), want.Version), false
	case uint64(want.Height) <= in.Chain.Status.Height && 6*supporting < 5*total && !in.Chain.Halted:
		// It is probably left from an earlier switch. These pods alone would vote against every block from now on.
		return fmt.Sprintf("height %d has passed without that switch: "+
			"agree with the other owners on a new height, and set spec.upgrade.height", want.Height), false
	}
	return "", false
}
