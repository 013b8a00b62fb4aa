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

// writeStatus writes the next status if it has changed, and then emits the events for its conditions. With
// newTransactions, a new height is enough of a change, unless one was just written.
func (r *Reconciler) writeStatus(
	ctx context.Context, n *v1alpha1.PoSNetwork, next *v1alpha1.PoSNetworkStatus, newTransactions bool,
) error {
	justWritten := n.Status.HeightTime != nil && r.Now().Sub(n.Status.HeightTime.Time) < busyHeightInterval
	heightDue := newTransactions && !justWritten && next.Height != n.Status.Height
	if !heightDue && !r.statusChanged(&n.Status, next) {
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

	r.emitRecovery(n, n.Status.Recovery, next.Recovery)
	r.emitBackup(n, n.Status.Conditions, next.Conditions)
	r.emitBooks(n, next)
	r.emitDesks(n, next)
	r.emitClients(n, n.Status.Conditions, next.Conditions)
	r.emitCertificates(n, n.Status.Conditions, next.Conditions)
	r.emitEvents(n, &n.Status, next)
	return nil
}

// statusChanged reports whether next is worth a write. The height changes all the time, so a greater one alone counts
// only every HeightInterval. Of the protocol, only a higher version counts: a newer operator may describe it otherwise.
func (r *Reconciler) statusChanged(old, next *v1alpha1.PoSNetworkStatus) bool {
	frozen := next.DeepCopy()
	frozen.Height, frozen.HeightTime, frozen.Protocol = old.Height, old.HeightTime, old.Protocol
	frozen.HighestBlock = old.HighestBlock
	ignoreFurtherPruning(old.Validators, frozen.Validators)
	if !equality.Semantic.DeepEqual(old, frozen) {
		return true
	}
	if old.Protocol != nil && next.Protocol != nil && next.Protocol.Version > old.Protocol.Version {
		return true
	}
	if next.Height == old.Height {
		return false
	}
	if old.HeightTime == nil || next.Height < old.Height {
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
	} else if n.Spec.Join == nil && n.Spec.Restore == nil {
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
	fillChain(o, d, next)
	if !d.stopped {
		fillHeight(o, next, now)
	}
	if o.recovery.List != nil || d.scale.Replicas > 0 { // otherwise the reconcile has ended before it read the records
		next.Recovery = o.recovery.Status()
	}
	next.Protocol = cmp.Or(protocolStatus(o.withGenesis(), d.upgrade.waits), next.Protocol)

	facts := conditionFacts(o, d, out, found)
	next.Progress, facts.Wait.Overdue = r.checkProgress(o, d, facts)
	for _, c := range policy.Conditions(facts) {
		setCondition(next, n.Namespace, c, now)
	}
	r.fillClients(n, out.clients, next)
	r.fillBackup(n, out.backup, next)
	r.fillBooks(o, d, out.books, next)
	r.fillDesks(o, d, out.desks, next)
	r.fillCertificates(o, next)
	next.Reason = policy.Reason(next.Conditions)
	return next
}

// setCondition adds or updates a condition. It keeps the time of the last transition unless this is one.
func setCondition(status *v1alpha1.PoSNetworkStatus, namespace string, c metav1.Condition, now time.Time) {
	c.Message = truncate(withNamespace(c.Message, namespace), 1024)
	c.ObservedGeneration = status.ObservedGeneration
	c.LastTransitionTime = metav1.NewTime(now.Truncate(time.Second))
	apimeta.SetStatusCondition(&status.Conditions, c)
}

func fillChain(o *observation, d *decision, next *v1alpha1.PoSNetworkStatus) {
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
}

func fillValidators(o *observation, d *decision, next *v1alpha1.PoSNetworkStatus) {
	// Only the entries of missing pods stay, for their addresses: a pod that returns with another has lost its volume.
	next.Validators = slices.DeleteFunc(next.Validators, func(s v1alpha1.ValidatorStatus) bool {
		return s.Ordinal >= next.Replicas || o.pod(s.Ordinal) != nil
	})
	for i, s := range next.Validators {
		next.Validators[i] = missingValidatorStatus(o, s)
	}

	for _, v := range o.pods {
		next.Validators = append(next.Validators, validatorStatus(o, d, v))
	}
	slices.SortFunc(next.Validators, func(a, b v1alpha1.ValidatorStatus) int { return cmp.Compare(a.Ordinal, b.Ordinal) })
	next.ReadyValidators = fmt.Sprintf("%d/%d", o.readyValidators(), desired.Replicas(o.net))
}

// missingValidatorStatus is the entry of an ordinal without a pod, from its last one.
func missingValidatorStatus(o *observation, last v1alpha1.ValidatorStatus) v1alpha1.ValidatorStatus {
	s := v1alpha1.ValidatorStatus{Ordinal: last.Ordinal, State: v1alpha1.StatePending, Message: "its pod does not exist"}
	s.PeerID = o.podIDs[last.Ordinal]
	s.FirstHeight = last.FirstHeight
	if a, err := chain.ParseAddress(last.Address); err == nil && !o.history.of(a).Lost {
		s.Address = last.Address
	}
	if a, ok := o.lostAddress(last.Ordinal); ok {
		s.LostAddress = a.String()
	}
	return s
}

func validatorStatus(o *observation, d *decision, v *podView) v1alpha1.ValidatorStatus {
	message := cmp.Or(v.message(), d.stake.nextStep(o, v), v.requestFailure)
	s := v1alpha1.ValidatorStatus{
		Ordinal: v.ordinal,
		PeerID:  o.podIDs[v.ordinal],
		State:   v.state(),
		Version: o.recorded(v.ordinal).Version,
		Message: truncate(withNamespace(message, o.net.Namespace), 512),
	}
	s.FirstHeight = firstHeight(o, v.ordinal)
	if v.node != nil {
		s.Version = v.node.Version
	}
	if a, ok := o.address(v.ordinal); ok {
		s.Address = a.String()
	}
	if a, ok := o.lostAddress(v.ordinal); ok {
		s.LostAddress = a.String()
	}
	if d.genesisHash(o) != "" {
		s.Stake, s.Share = o.heldStake(v.ordinal)
	}
	return s
}

// heldStake is the stake with which the validator of an ordinal is in the set, and its share. While no node reports the
// set, they are the last known ones. Both are empty if the address is unknown.
func (o *observation) heldStake(ordinal int32) (v1alpha1.POS, string) {
	a, known := o.address(ordinal)
	if !known {
		return "", ""
	}
	if last := o.recorded(ordinal); o.chain == nil && last.Address == a.String() && last.Stake != "" {
		return last.Stake, last.Share
	}
	stake, _, total := o.knownStake()
	return pos(stake[a]), share(stake[a], total)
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
