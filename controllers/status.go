package controllers

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/chain"
)

func (r *Reconciler) writeStatus(ctx context.Context, o *observation, d *decision, found problems) (*v1alpha1.PoSNetworkStatus, error) {
	old := &o.net.Status
	next := r.status(o, d, found)
	r.observeMetrics(o, next)
	if !r.statusChanged(old, next) {
		return next, nil
	}
	changed := o.net.DeepCopy()
	changed.Status = *next
	patch := client.MergeFromWithOptions(o.net, client.MergeFromWithOptimisticLock{})
	switch err := r.writes("patch-status", changed).Status().Patch(ctx, changed, patch, client.FieldOwner(FieldOwner)); {
	case apierrors.IsNotFound(err):
		return next, nil // deleted meanwhile
	case err != nil:
		return nil, fmt.Errorf("write status: %w", err)
	}
	r.emitEvents(o.net, old, next)
	return next, nil
}

// statusChanged ignores the height, which changes all the time and is written alone only every HeightInterval, and with it the
// protocol: a newer operator that describes it otherwise writes nothing for that.
func (r *Reconciler) statusChanged(old, next *v1alpha1.PoSNetworkStatus) bool {
	frozen := next.DeepCopy()
	frozen.Height, frozen.HeightTime, frozen.Protocol = old.Height, old.HeightTime, old.Protocol
	if !equality.Semantic.DeepEqual(old, frozen) {
		return true
	}
	if next.Height == old.Height || old.HeightTime == nil {
		return next.Height != old.Height
	}
	since := r.Now().Sub(old.HeightTime.Time)
	return since >= HeightInterval || since < 0 // the clock was set back, and status would keep the old height for as long
}

func (r *Reconciler) status(o *observation, d *decision, found problems) *v1alpha1.PoSNetworkStatus {
	n := o.net
	next := n.Status.DeepCopy()
	next.ObservedGeneration = n.Generation
	if o.genesis != nil {
		next.ChainID = o.genesis.ChainID
	} else if n.Spec.Join == nil {
		next.ChainID = desired.ChainID(n)
	}
	if o.invitation != nil {
		next.Fingerprint = o.invitation.Fingerprint()
	}
	next.GenesisHash = cmp.Or(next.GenesisHash, d.genesisHash(o))
	// What was not decided stays.
	next.Image, next.DefaultImage = cmp.Or(d.Image, next.Image), cmp.Or(d.defaultImage, next.DefaultImage)
	next.Replicas = cmp.Or(d.scale.Replicas, next.Replicas)
	next.Selector = desired.Selector(n.Name)
	fillValidators(o, d, next)
	fillChain(o, d, next, r.Now())
	next.Protocol = cmp.Or(protocolStatus(o.withGenesis(), d.upgradeWaits), next.Protocol)
	for _, c := range policy.Conditions(d.facts(o, found)) {
		c.Message, c.ObservedGeneration = truncate(o.nameValidators(c.Message), 1024), n.Generation
		c.LastTransitionTime = metav1.NewTime(r.Now().Truncate(time.Second))
		apimeta.SetStatusCondition(&next.Conditions, c)
	}
	next.Reason = policy.Reason(next.Conditions)
	return next
}

// nameValidators replaces addresses of validators in the message of a node by the names of their pods.
func (o *observation) nameValidators(message string) string {
	for _, c := range o.claims {
		ordinal, _ := desired.ClaimOrdinal(o.net.Name, c.Name)
		if a, ok := o.address(ordinal); ok {
			message = strings.ReplaceAll(message, a.String(), desired.PodName(o.net.Name, ordinal))
		}
		if a, ok := o.lostAddress(ordinal); ok {
			message = strings.ReplaceAll(message, a.String(), desired.PodName(o.net.Name, ordinal)+" (lost keys)")
		}
	}
	return message
}

func fillChain(o *observation, d *decision, next *v1alpha1.PoSNetworkStatus, now time.Time) {
	if o.chain == nil || d.stopped {
		// The total stake stays; no stake is known to be online.
		if next.TotalStake != "" {
			next.OnlineStake, next.OnlineShare = "0", "0%"
		}
		for i := range next.Owners {
			next.Owners[i].Online = 0
		}
		return
	}
	total, online := o.chain.validators.TotalStake, policy.VotingStake(o.online())
	next.TotalStake, next.OnlineStake = pos(total), pos(online)
	next.Owners = o.chain.ownerStatus()
	next.OnlineShare = fmt.Sprintf("%d%%", percent(online, total, 1))
	if h := int64(o.chain.status.Height); h >= next.Height {
		next.Height, next.HeightTime = h, new(metav1.NewTime(now.Truncate(time.Second)))
	}
}

// readyValidators counts the ready pods with the keys of their validator.
func (o *observation) readyValidators() int {
	return len(filter(o.pods, func(v *podView) bool { return v.ready() && !o.lostKeys(v) }))
}

func fillValidators(o *observation, d *decision, next *v1alpha1.PoSNetworkStatus) {
	stake, err := o.stakeOf(max(d.scale.Replicas, desired.Replicas(o.net)))
	if err != nil {
		return // the condition reports it
	}
	// A missing pod keeps its address: if it returns with another one, it has lost its volume.
	next.Validators = slices.DeleteFunc(next.Validators, func(s v1alpha1.ValidatorStatus) bool {
		return s.Ordinal >= next.Replicas || o.pod(s.Ordinal) != nil
	})
	for i, s := range next.Validators {
		next.Validators[i] = v1alpha1.ValidatorStatus{
			Ordinal: s.Ordinal, Address: s.Address, LostAddress: s.LostAddress, State: v1alpha1.StatePending, Message: "its pod does not exist",
		}
	}
	for _, v := range o.pods {
		s := v1alpha1.ValidatorStatus{
			Ordinal: v.ordinal, State: v.state(), Version: o.recorded(v.ordinal).Version, Message: truncate(cmp.Or(o.nameValidators(v.message()), d.stake.joining(o, v)), 512),
		}
		if a, ok := o.address(v.ordinal); ok {
			s.Address = a.String()
		}
		if a, ok := o.lostAddress(v.ordinal); ok {
			s.LostAddress = a.String()
		}
		if int(v.ordinal) < len(stake.Pods) && d.genesisHash(o) != "" {
			s.Stake, s.Share = pos(stake.Pods[v.ordinal]), share(stake.Pods[v.ordinal], stake.Total)
		}
		if v.node != nil {
			s.Version = v.node.Version
		}
		next.Validators = append(next.Validators, s)
	}
	slices.SortFunc(next.Validators, func(a, b v1alpha1.ValidatorStatus) int { return cmp.Compare(a.Ordinal, b.Ordinal) })
	next.ReadyValidators = fmt.Sprintf("%d/%d", o.readyValidators(), desired.Replicas(o.net))
}

// percent is part of whole in 1/scale percent, rounded down; 0 if whole is 0.
func percent(part, whole, scale uint64) uint64 {
	return chain.MulDiv(min(part, whole), 100*scale, max(whole, 1))
}

// share is part of whole in percent, with two decimals.
func share(part, whole uint64) string {
	hundredths := percent(part, whole, 100)
	return fmt.Sprintf("%d.%02d%%", hundredths/100, hundredths%100)
}

func pos(units uint64) v1alpha1.POS { return v1alpha1.POS(chain.FormatPOS(units)) }

func truncate(s string, n int) string {
	if len(s) <= n {
		return s
	}
	return strings.ToValidUTF8(s[:n-1], "")
}

func (d *decision) facts(o *observation, found problems) policy.Facts {
	f := policy.Facts{
		Paused: o.net.Spec.Paused, Stopped: d.stopped, Scale: d.scale, GenesisHash: d.genesisHash(o), Waiting: d.ceremonyWaits,
		StorageDiffers: cmp.Or(o.retentionDiffers(), o.storageDiffers()),
		Problems:       found, RestartWaits: d.rollout.Waits, RestartAsks: d.rollout.NeedsApproval,
		Changing: d.templateChanging || (o.set != nil && o.set.Status.ObservedGeneration != o.set.Generation),
	}
	for _, v := range o.pods {
		state := v.state()
		if v.joinsBySnapshot() {
			state = policy.StateCatchingUp // by snapshot
		}
		f.Pods = append(f.Pods, policy.Pod{
			Ordinal: v.ordinal, Ready: v.ready(), State: state, Outdated: o.outdated(v, &d.templates), Message: v.message(),
		})
	}
	if f.Joins = o.net.Spec.Join != nil; f.Joins {
		f.Waiting = d.invitationWaits(o)
	}
	if o.chain == nil {
		return f
	}
	f.Chain = &policy.ChainView{
		Height: o.chain.status.Height, TotalStake: o.chain.validators.TotalStake, Online: o.online(), Halted: o.chain.halted,
		Why: chainclient.WhyHalted(&o.chain.status),
	}
	switch {
	case d.stake.account != nil:
		f.StakeDiffers = d.stakeDiffers(o)
		f.StakeChanges = f.StakeDiffers != "" && o.treasuryKey != nil && d.stakeWaits == ""
		f.StakeDiffers = cmp.Or(f.StakeDiffers, d.stake.keptInSet(o)) // which the operator cannot change
	case o.chainProtocol() >= 2:
		f.StakeUnknown = true
	default:
		f.StakeDiffers = stakeDiffersV1(o, d.scale.Replicas)
	}
	return f
}

// emitEvents emits an event for each change of a condition that users wait for or must act on.
func (r *Reconciler) emitEvents(n *v1alpha1.PoSNetwork, old, next *v1alpha1.PoSNetworkStatus) {
	for _, kind := range []string{v1alpha1.ConditionReady, v1alpha1.ConditionDegraded, v1alpha1.ConditionProgressing} {
		was, is := apimeta.FindStatusCondition(old.Conditions, kind), apimeta.FindStatusCondition(next.Conditions, kind)
		if is == nil || (was != nil && was.Status == is.Status && was.Reason == is.Reason) {
			continue
		}
		noteworthy := is.Status == metav1.ConditionTrue
		if kind == v1alpha1.ConditionProgressing {
			noteworthy = is.Reason != v1alpha1.ReasonStable
		}
		level := corev1.EventTypeNormal
		if kind == v1alpha1.ConditionDegraded || is.Reason == v1alpha1.ReasonScaleDownRefused {
			level = corev1.EventTypeWarning
		}
		if noteworthy {
			r.Events.Eventf(n, nil, level, is.Reason, "Reconcile", "%s", is.Message)
		}
	}
}
