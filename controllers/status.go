package controllers

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/chain"
)

// writeStatus writes the next status if it has changed, and then emits the events for its conditions.
func (r *Reconciler) writeStatus(ctx context.Context, n *v1alpha1.PoSNetwork, next *v1alpha1.PoSNetworkStatus) error {
	if !r.statusChanged(&n.Status, next) {
		return nil
	}

	changed := n.DeepCopy()
	changed.Status = *next
	patch := client.MergeFromWithOptions(n, client.MergeFromWithOptimisticLock{})
	err := r.writer("patch-status", changed).Status().Patch(ctx, changed, patch, client.FieldOwner(FieldOwner))
	if apierrors.IsNotFound(err) {
		return nil // deleted meanwhile
	}
	if err != nil {
		return fmt.Errorf("write status: %w", err)
	}

	r.emitEvents(n, &n.Status, next)
	return nil
}

// statusChanged reports whether next is worth a write. The height changes all the time, so a new height alone counts
// only every HeightInterval. The protocol alone never counts: a newer operator may merely describe it otherwise.
func (r *Reconciler) statusChanged(old, next *v1alpha1.PoSNetworkStatus) bool {
	frozen := next.DeepCopy()
	frozen.Height, frozen.HeightTime, frozen.Protocol = old.Height, old.HeightTime, old.Protocol
	if !equality.Semantic.DeepEqual(old, frozen) {
		return true
	}
	if next.Height == old.Height {
		return false
	}
	if old.HeightTime == nil {
		return true
	}

	since := r.Now().Sub(old.HeightTime.Time)
	clockSetBack := since < 0 // status would keep the old height until the clock has caught up
	return since >= HeightInterval || clockSetBack
}

// nextStatus computes the status of a network. What was not decided stays as it is.
func (r *Reconciler) nextStatus(o *observation, d *decision, out outcome, found problems) *v1alpha1.PoSNetworkStatus {
	n, now := o.net, r.Now()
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

	next.Image = cmp.Or(o.templateImage(), d.workload.input.Image, next.Image)
	next.DefaultImage = cmp.Or(d.defaultImage, next.DefaultImage)
	next.Replicas = cmp.Or(d.scale.Replicas, next.Replicas)
	next.Selector = desired.Selector(n.Name)
	fillValidators(o, d, next)
	fillChain(o, d, next, now)
	next.Protocol = cmp.Or(protocolStatus(o.withGenesis(), d.upgrade.waits), next.Protocol)

	facts := conditionFacts(o, d, out, found)
	next.Progress, facts.Wait.Overdue = r.checkProgress(o, d, facts)
	for _, c := range policy.Conditions(facts) {
		c.Message = o.nameValidators(c.Message)
		setCondition(next, c, now)
	}
	next.Reason = policy.Reason(next.Conditions)
	return next
}

// setCondition adds or updates a condition. It keeps the time of the last transition unless this is one.
func setCondition(status *v1alpha1.PoSNetworkStatus, c metav1.Condition, now time.Time) {
	c.Message = truncate(c.Message, 1024)
	c.ObservedGeneration = status.ObservedGeneration
	c.LastTransitionTime = metav1.NewTime(now.Truncate(time.Second))
	apimeta.SetStatusCondition(&status.Conditions, c)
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

	// Only the entries of missing pods stay, for their addresses: a pod that returns with another has lost its volume.
	next.Validators = slices.DeleteFunc(next.Validators, func(s v1alpha1.ValidatorStatus) bool {
		return s.Ordinal >= next.Replicas || o.pod(s.Ordinal) != nil
	})
	for i, s := range next.Validators {
		next.Validators[i] = v1alpha1.ValidatorStatus{
			Ordinal:     s.Ordinal,
			Address:     s.Address,
			LostAddress: s.LostAddress,
			State:       v1alpha1.StatePending,
			Message:     "its pod does not exist",
		}
	}

	for _, v := range o.pods {
		next.Validators = append(next.Validators, validatorStatus(o, d, v, stake))
	}
	slices.SortFunc(next.Validators, func(a, b v1alpha1.ValidatorStatus) int { return cmp.Compare(a.Ordinal, b.Ordinal) })
	next.ReadyValidators = fmt.Sprintf("%d/%d", o.readyValidators(), desired.Replicas(o.net))
}

func validatorStatus(o *observation, d *decision, v *podView, stake policy.StakeFacts) v1alpha1.ValidatorStatus {
	s := v1alpha1.ValidatorStatus{
		Ordinal: v.ordinal,
		State:   v.state(),
		Version: o.recorded(v.ordinal).Version,
		Message: truncate(cmp.Or(o.nameValidators(v.message()), d.stake.joining(o, v), v.requestFailure), 512),
	}
	if v.node != nil {
		s.Version = v.node.Version
	}
	if a, ok := o.address(v.ordinal); ok {
		s.Address = a.String()
	}
	if a, ok := o.lostAddress(v.ordinal); ok {
		s.LostAddress = a.String()
	}
	if int(v.ordinal) < len(stake.Pods) && d.genesisHash(o) != "" {
		s.Stake = pos(stake.Pods[v.ordinal])
		s.Share = share(stake.Pods[v.ordinal], stake.Total)
	}
	return s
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
