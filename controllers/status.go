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
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/internal/statuslog"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/controllers/internal/warnings"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/chain"
)

// ignoreFurtherPruning copies to next the first heights of pods that had pruned before. They can change as often as
// the height, and are written together with it.
func ignoreFurtherPruning(old, next []v1alpha1.ValidatorStatus) {
	for i := range min(len(old), len(next)) {
		if old[i].FirstHeight > 1 && next[i].FirstHeight > 1 {
			next[i].FirstHeight = old[i].FirstHeight
		}
	}
}

// ignoreFurtherEmptyBlocks copies to next the message of Ready while it only counts down the empty blocks of a recovery.
// The number is written with the record of progress, once a minute.
func ignoreFurtherEmptyBlocks(old, next []metav1.Condition) {
	was := apimeta.FindStatusCondition(old, v1alpha1.ConditionReady)
	is := apimeta.FindStatusCondition(next, v1alpha1.ConditionReady)
	if was != nil && is != nil && is.Reason == v1alpha1.ReasonSkippingBlocks {
		is.Message = was.Message
	}
}

// ownerStatus lists the owners as a node reports them.
func ownerStatus(c *view.Chain) (list []v1alpha1.OwnerStatus) {
	for _, one := range c.Validators.Owners {
		list = append(list, v1alpha1.OwnerStatus{
			Name:       one.Name,
			Share:      share(uint64(one.Stake), c.Validators.TotalStake),
			Validators: int32(one.Validators),
			Online:     int32(one.Online),
		})
	}
	return list
}

// writeStatus writes the next status if it has changed, and then logs and emits the changes. With
// newTransactions, a new height is enough of a change, unless one was just written.
func (r *Reconciler) writeStatus(
	ctx context.Context, n *v1alpha1.PoSNetwork, next *v1alpha1.PoSNetworkStatus, newTransactions bool,
) error {
	justWritten := n.Status.HeightTime != nil && r.Now().Sub(n.Status.HeightTime.Time) < busyHeightInterval
	heightDue := newTransactions && !justWritten && next.Height != n.Status.Height
	stored, m := n.Status, r.memoryOf(n)
	if m.versionsPruned {
		stored.NodeVersions, stored.OperatorVersion = next.NodeVersions, next.OperatorVersion
	}
	if !heightDue && !r.statusChanged(&stored, next) {
		return nil
	}

	changed := n.DeepCopy()
	changed.Status = *next
	patch := client.MergeFromWithOptions(n, client.MergeFromWithOptimisticLock{})
	err := r.objects(n).Writer("patch-status", changed).Status().Patch(ctx, changed, patch, client.FieldOwner(kube.FieldOwner))
	if apierrors.IsNotFound(err) {
		return nil // deleted meanwhile
	}
	if err != nil {
		return fmt.Errorf("write status: %w", err)
	}

	m.versionsPruned = changed.Status.OperatorVersion != next.OperatorVersion
	statuslog.Changes(ctx, r.logger(n.Namespace, n.Name), n, next)
	r.emitEvents(n, next)
	return nil
}

// statusChanged reports whether next is worth a write. The height changes all the time, so a greater one alone counts
// only every HeightInterval. Of the protocol, only another version counts: a newer operator may describe it otherwise.
func (r *Reconciler) statusChanged(old, next *v1alpha1.PoSNetworkStatus) bool {
	frozen := next.DeepCopy()
	frozen.Height, frozen.HeightTime, frozen.Protocol = old.Height, old.HeightTime, old.Protocol
	frozen.HighestBlock = old.HighestBlock
	ignoreFurtherPruning(old.Validators, frozen.Validators)
	ignoreFurtherEmptyBlocks(old.Conditions, frozen.Conditions)
	if !equality.Semantic.DeepEqual(old, frozen) {
		return true
	}
	if old.Protocol != nil && next.Protocol != nil && next.Protocol.Version != old.Protocol.Version {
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
func (r *Reconciler) nextStatus(o *view.Observation, d *decision, out outcome, found problem.List) *v1alpha1.PoSNetworkStatus {
	n, now := o.Network, r.Now()
	next := n.Status.DeepCopy()
	next.ObservedGeneration = n.Generation
	if o.Genesis != nil {
		next.ChainID = o.Genesis.ChainID
	} else if n.Spec.Join == nil && n.Spec.Restore == nil {
		next.ChainID = desired.ChainID(n)
	}
	if o.Invitation != nil {
		next.Fingerprint = o.Invitation.Fingerprint()
	}
	next.GenesisHash = cmp.Or(next.GenesisHash, d.genesisHash(o.Genesis))
	if !o.Treasury.IsZero() && !o.ForeignGenesis && !o.Cluster().GenesisInConflict() {
		next.Treasury = o.Treasury.String()
	}

	next.Image = cmp.Or(o.Cluster().TemplateImage(), d.workload.Input.Image, next.Image)
	next.DefaultImage = cmp.Or(d.defaultImage, next.DefaultImage)
	next.Replicas = cmp.Or(d.scale.Replicas, next.Replicas)
	next.Selector = desired.Selector(n.Name)
	fillValidators(o, d, next)
	next.NodeVersions, next.OperatorVersion = nodeVersions(next.Validators), r.Config.Version
	fillChain(o.Validators(), d, next)
	if !d.stopped {
		fillHeight(o, next, now)
	}
	if o.Recovery.List != nil || d.scale.Replicas > 0 { // otherwise the reconcile has ended before it read the records
		next.Recovery = o.Recovery.Status()
	}

	facts := conditionFacts(o, d, out, found)
	next.Progress, facts.Wait.Overdue = r.checkProgress(o, d, facts)
	for _, c := range policy.Conditions(facts) {
		setCondition(next, n.Namespace, c, now)
	}
	r.fillFault(n, next, out.drains.Checked, v1alpha1.ConditionDrainsProtected, v1alpha1.ReasonDrainsUnprotected, out.drains.Unprotected)
	r.fillFault(n, next, out.room.Checked, v1alpha1.ConditionStorageSufficient, v1alpha1.ReasonVolumeFilling, out.room.Warning)
	r.fillFault(n, next, d.workload.Input.Network != nil, v1alpha1.ConditionLedgerProtected, o.Unprotected.Reason, o.Unprotected.Message)
	r.fillClients(n, out.clients, next)
	r.fillBackup(n, out.companions.Backup, next)
	r.fillDeliveries(n, out.companions.Deliveries, next)
	r.fillDesks(n, out.companions.Desks, next)
	r.Config.installation().AdviseCompanionsOnDomain(d.workload.Input.ClusterDomain, next)
	r.fillCertificates(n, &o.TLS, next)
	next.Restore = o.Restore.Status
	r.fillProtocol(o.Network, o.Pods.WithGenesis(), d.upgrade, next)
	next.Reason = withRestoreReason(policy.Reason(next.Conditions), next.Restore)
	notSaved := warnings.Warning{Name: v1alpha1.ReasonTreasuryNotSaved, Advice: out.treasuryCopy.NotSaved}
	warnings.Fill(next, now, warnings.TooOld(o.Pods), notSaved)
	return next
}

// setCondition adds or updates a condition. It keeps the time of the last transition unless this is one. The kubectl
// commands in its message get the namespace, and a long message is truncated.
func setCondition(status *v1alpha1.PoSNetworkStatus, namespace string, c metav1.Condition, now time.Time) {
	c.Message = problem.Message(c.Message, namespace, problem.MaxMessage)
	c.ObservedGeneration = status.ObservedGeneration
	c.LastTransitionTime = metav1.NewTime(now.Truncate(time.Second))
	apimeta.SetStatusCondition(&status.Conditions, c)
}

// fillFault sets a condition that exists only while it is False, or removes it if it was checked and there is no message.
func (r *Reconciler) fillFault(n *v1alpha1.PoSNetwork, next *v1alpha1.PoSNetworkStatus, checked bool, kind, reason, message string) {
	switch {
	case !checked:
	case message == "":
		apimeta.RemoveStatusCondition(&next.Conditions, kind)
	default:
		setCondition(next, n.Namespace, metav1.Condition{Type: kind, Status: metav1.ConditionFalse, Reason: reason, Message: message}, r.Now())
	}
}

func fillChain(vs *view.Validators, d *decision, next *v1alpha1.PoSNetworkStatus) {
	if vs.Chain == nil || d.stopped {
		// The total stake stays; no stake is known to be online.
		if next.TotalStake != "" {
			next.OnlineStake, next.OnlineShare = "0", "0%"
		}
		for i := range next.Owners {
			next.Owners[i].Online = 0
		}
		return
	}
	total, online := vs.Chain.Validators.TotalStake, policy.VotingStake(vs.Online())
	next.TotalStake, next.OnlineStake = view.POS(total), view.POS(online)
	next.Owners = ownerStatus(vs.Chain)
	next.OnlineShare = fmt.Sprintf("%d%%", percent(online, total, 1))
}

func fillValidators(o *view.Observation, d *decision, next *v1alpha1.PoSNetworkStatus) {
	// Only the entries of missing pods stay, for their addresses: a pod that returns with another has lost its volume.
	next.Validators = slices.DeleteFunc(next.Validators, func(s v1alpha1.ValidatorStatus) bool {
		return s.Ordinal >= next.Replicas || o.Cluster().Pod(s.Ordinal) != nil
	})
	for i, s := range next.Validators {
		next.Validators[i] = missingValidatorStatus(o, s)
	}

	for _, v := range o.Pods {
		next.Validators = append(next.Validators, validatorStatus(o, d, v))
	}
	slices.SortFunc(next.Validators, func(a, b v1alpha1.ValidatorStatus) int { return cmp.Compare(a.Ordinal, b.Ordinal) })
	next.ReadyValidators = fmt.Sprintf("%d/%d", o.Validators().Ready(), desired.Replicas(o.Network))
}

// nodeVersions joins the distinct versions, because a column of kubectl can show only one field.
func nodeVersions(validators []v1alpha1.ValidatorStatus) string {
	var versions []string
	for _, v := range validators {
		if v.Version != "" && !slices.Contains(versions, v.Version) {
			versions = append(versions, v.Version)
		}
	}
	return strings.Join(versions, ",")
}

// missingValidatorStatus is the entry of an ordinal without a pod, from its last one.
func missingValidatorStatus(o *view.Observation, last v1alpha1.ValidatorStatus) v1alpha1.ValidatorStatus {
	s := v1alpha1.ValidatorStatus{Ordinal: last.Ordinal, State: v1alpha1.StatePending}
	s.Message = o.Validators().KeptOut(last.Ordinal)
	s.PeerID = o.PodIDs[last.Ordinal]
	s.FirstHeight = last.FirstHeight
	if a, err := chain.ParseAddress(last.Address); err == nil && !o.History.Of(a).Lost {
		s.Address = last.Address
	}
	if a, ok := o.Validators().LostAddress(last.Ordinal); ok {
		s.LostAddress = a.String()
	}
	return s
}

func validatorStatus(o *view.Observation, d *decision, v *view.Pod) v1alpha1.ValidatorStatus {
	message := cmp.Or(v.Message(), d.stake.NextStep(treasuryInput(o), v), v.RequestFailure)
	if !v.Participates() { // otherwise the next step says it
		message = o.Validators().WithAbsence(v.Ordinal, message)
	}
	s := v1alpha1.ValidatorStatus{
		Ordinal: v.Ordinal,
		PeerID:  o.PodIDs[v.Ordinal],
		State:   v.State(),
		Version: o.Cluster().Recorded(v.Ordinal).Version,
		Message: problem.Message(message, o.Network.Namespace, 512),
	}
	s.FirstHeight = o.Cluster().FirstHeight(v.Ordinal)
	if v.Node != nil {
		s.Version = v.Node.Version
	}
	if a, ok := o.Validators().Address(v.Ordinal); ok {
		s.Address = a.String()
	}
	if a, ok := o.Validators().LostAddress(v.Ordinal); ok {
		s.LostAddress = a.String()
	}
	if d.genesisHash(o.Genesis) != "" {
		s.Stake, s.Share = heldStake(o.Validators(), v.Ordinal)
	}
	return s
}

// heldStake is the stake with which the validator of an ordinal is in the set, and its share. While no node reports the
// set, they are the last known ones. Both are empty if the address is unknown.
func heldStake(vs *view.Validators, ordinal int32) (v1alpha1.POS, string) {
	a, known := vs.Address(ordinal)
	if !known {
		return "", ""
	}
	if last := vs.Recorded(ordinal); vs.Chain == nil && last.Address == a.String() && last.Stake != "" {
		return last.Stake, last.Share
	}
	stake, _, total := vs.KnownStake()
	return view.POS(stake[a]), share(stake[a], total)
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
