package controllers

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/chain"
)

// diagnose reports what does not recover by itself as problems, with cause and remedy. It only reads.
func (p *pass) diagnose(ctx context.Context) error {
	diagnoseRollout(p.d, p.found)
	diagnoseNodes(p.o, p.d, p.found)
	p.r.diagnoseJoins(p.o, p.d.TrustedBlock, p.found)
	p.r.diagnosePeering(p.o, p.d, p.found)
	diagnoseLost(p.o, p.d.stake.account != nil && p.o.treasuryKey != nil, p.found)
	if err := p.r.diagnoseMissing(ctx, p.o, p.found); err != nil {
		return err
	}
	if err := p.r.diagnosePods(ctx, p.o, p.d, p.found); err != nil {
		return err
	}
	diagnoseDisks(p.o, p.d, p.found) // last, since it is a prediction
	return nil
}

func diagnoseRollout(d *decision, found *problems) {
	switch failed := d.templates.Failed; {
	case d.templateChanging: // the new template is tried at once
	case failed != nil:
		found.add(v1alpha1.ReasonRolloutBlocked, "%s; the other pods stay on the last template that worked, and so does one that is drained: "+
			"correct the spec, or fix what keeps the pod from running", failed.Why)
	case len(d.rollout.Failed) > 0 && d.rollout.Waits != "":
		found.add(v1alpha1.ReasonRolloutBlocked, "%s; the others are not restarted until it runs", d.rollout.Why)
	}
}

func diagnoseNodes(o *observation, d *decision, found *problems) {
	for _, v := range o.pods {
		switch {
		case v.node == nil:
		case v.node.State == policy.StateStopped:
			found.add(v1alpha1.ReasonNodeStopped, "validator %d stopped: %s", v.ordinal, v.node.Message)
		case v.node.Reason == reasonDataDamaged:
			advice := fmt.Sprintf("kubectl exec %s -- posnet doctor --repair has it fetch the data again from the others, and its keys stay", v.pod.Name)
			if len(o.pods) == 1 && !o.shared() {
				advice = "no other pod has its data, see docs/troubleshooting.md#datadamaged"
			}
			found.add(v1alpha1.ReasonDataDamaged, "validator %d does not run: %s; %s", v.ordinal, v.node.Message, advice)
		case v.node.Reason == reasonDiskFull:
			found.add(v1alpha1.ReasonDiskFull, "validator %d has no room on its volume %s and does not vote until it has: %s",
				v.ordinal, desired.ClaimName(o.net.Name, v.ordinal), d.diskAdvice(o))
		case v.node.State == policy.StateRunning && v.node.Reason != "" && v.node.Reason != reasonAwaitingValidators && !v.joinsBySnapshot():
			found.add(v1alpha1.ReasonNodeTrouble, "validator %d: %s: %s", v.ordinal, v.node.Reason, v.node.Message)
		}
	}
}

func diagnoseDisks(o *observation, d *decision, found *problems) {
	soon := o.ordinals(func(v *podView) bool {
		return slices.Contains(d.volumes.NearlyFull, v.ordinal) && v.node.Reason != reasonDiskFull
	})
	if len(soon) > 0 {
		found.add(v1alpha1.ReasonDiskNearlyFull, "the disks of %s will be full within a day: %s", policy.Names(soon), d.diskAdvice(o))
	}
}

func (d *decision) diskAdvice(o *observation) string {
	if d.volumes.Grow > d.volumes.Target {
		return "the volumes grow now"
	}
	most := o.net.Spec.Storage.MaxSize
	return policy.DiskAdvice(most != nil && d.volumes.Target >= most.Value(), desired.KeepBlocks(o.net, o.prunes()))
}

// diagnoseLost finds validators that lost their volume: their pods have generated new keys, without stake. replaced: the operator moves
// the stake.
func diagnoseLost(o *observation, replaced bool, found *problems) {
	if o.genesis == nil {
		return
	}
	answers := len(filter(o.pods, func(v *podView) bool { return v.node != nil && !v.node.Address.IsZero() }))
	lost := o.ordinals(o.lostKeys)
	const remedy = "if you have copies of the volumes, see docs/backup.md#copies-of-volumes; a new chain begins as in docs/troubleshooting.md#chainlost"
	allLost, shared := len(lost) == len(o.pods), o.shared()
	switch {
	case len(lost) == 0:
	case allLost && !shared && answers >= max(len(o.genesis.Validators), int(*o.set.Spec.Replicas)):
		found.add(v1alpha1.ReasonChainLost, "no pod has the keys of a validator of genesis %s in ConfigMap %s: the volumes of %s are newer, and no block can be forged; "+
			"if other owners run this chain, %s; %s", o.genesis.Hash(), desired.GenesisName(o.net.Name), policy.Names(lost), joinAdvice, remedy)
	case allLost && shared && o.net.Spec.Join == nil && (o.chain == nil || o.chain.status.Height == 0):
		found.add(v1alpha1.ReasonValidatorLost, "%s lost the volumes with their keys, and know no peer: if other owners continue the chain, %s; "+
			"otherwise see docs/troubleshooting.md#chainlost", policy.Names(lost), joinAdvice)
	case answers == len(o.pods) && answers >= int(*o.set.Spec.Replicas) && !o.keysForQuorum():
		found.add(v1alpha1.ReasonChainLost,
			"%s lost the volumes with their keys, and what is left is not more than two thirds of the stake: nothing can become final any more, not even new stake; %s",
			policy.Names(lost), remedy)
	case replaced:
	default:
		found.add(v1alpha1.ReasonValidatorLost,
			"%s lost the volume with its keys: the pod generated new ones, which have no stake; give them stake, see docs/operations.md#add-a-validator", policy.Names(lost))
	}
}

// keysForQuorum reports whether the validators that can still sign have a quorum: those of the pods and of other owners, or all that are online.
func (o *observation) keysForQuorum() bool {
	if o.chain == nil {
		return true // not known
	}
	held, others := uint64(0), o.foreignValidators()
	for _, one := range o.chain.validators.Validators {
		if others[one.Address] || slices.ContainsFunc(o.pods, func(v *podView) bool { return v.node != nil && v.node.Address == one.Address }) {
			held += one.Stake
		}
	}
	return policy.Quorum(max(held, uint64(o.chain.status.OnlineStake)), o.chain.validators.TotalStake)
}

// lostAddress is the validator that a pod ran before it got other keys, for as long as that validator has stake.
func (o *observation) lostAddress(ordinal int32) (chain.Address, bool) {
	now, known := o.address(ordinal)
	recorded := o.recorded(ordinal)
	for _, text := range []string{recorded.LostAddress, recorded.Address} {
		a, err := chain.ParseAddress(text)
		if err == nil && known && a != now && (o.chain == nil || o.validator(a).Bonded > 0) {
			return a, true
		}
	}
	return chain.Address{}, false
}

// lostKeys reports whether a pod runs in place of a validator, with other keys that have no stake.
func (o *observation) lostKeys(v *podView) bool {
	joins := o.net.Spec.Join != nil
	if o.genesis == nil || o.foreignGenesis || joins && o.chain == nil || v.node == nil || v.node.Address.IsZero() {
		return false
	}
	if _, replaced := o.lostAddress(v.ordinal); !replaced && (joins || int(v.ordinal) >= len(o.genesis.Validators)) {
		return false // it is new
	}
	if stake, err := desired.Stake(o.net, v.ordinal); err != nil || stake == 0 {
		return false
	}
	a := v.node.Address
	return !o.genesis.hasValidator(a) && o.validator(a).Bonded == 0 // else it is a successor with stake of its own
}

const (
	// creationTimeout is how long creating pods and volumes may take before the reason is looked up.
	creationTimeout = 5 * time.Second
	// warningMaxAge is how old a warning may be to explain the present state. Kubernetes repeats ongoing ones, some only every 1000 s.
	warningMaxAge = 20 * time.Minute
	// failedCreate is the reason of events for pods that the API server refuses.
	failedCreate = "FailedCreate"
)

// diagnoseMissing reports why pods are not created, and why volumes are not bound.
func (r *Reconciler) diagnoseMissing(ctx context.Context, o *observation, found *problems) error {
	now := r.Now()
	if o.refusal.why != "" {
		found.add(v1alpha1.ReasonPodsNotCreated, "%d of %d pods exist: %s", len(o.pods), *o.set.Spec.Replicas, o.refusal.why)
	}
	for _, v := range o.pods {
		c := o.claim(v.ordinal)
		if c == nil || bound(c) || now.Sub(c.CreationTimestamp.Time) < creationTimeout {
			continue
		}
		why, _, err := r.lastWarning(ctx, o.net.Namespace, c.UID, "")
		if err != nil {
			return err
		}
		if why != "" {
			found.add(v1alpha1.ReasonVolumePending,
				"volume claim %s is not bound: %s; if spec.storage is wrong, correct it, and the claim is replaced", c.Name, why)
			break // the others have the same cause
		}
	}
	return nil
}

// diagnosePods reports pods that will not start by themselves, unless another problem covers them.
func (r *Reconciler) diagnosePods(ctx context.Context, o *observation, d *decision, found *problems) error {
	reported := func(v *podView) bool {
		failed, changing := d.templates.Failed, d.templateChanging || o.set.Status.ObservedGeneration != o.set.Generation
		switch {
		case !o.net.Spec.Paused && (changing || o.outdated(v, &d.templates)), // it is replaced next
			d.rollout.Waits != "" && slices.Contains(d.rollout.Failed, v.ordinal), failed != nil && v.revision == failed.Revision,
			o.shared() && v.node != nil && v.node.Reason == reasonAwaitingValidators && o.chain != nil: // NoQuorum: other owners are away
			return true
		}
		return slices.ContainsFunc(*found, func(one policy.Problem) bool {
			return one.Reason == v1alpha1.ReasonVolumePending || one.Reason == v1alpha1.ReasonChainLost
		})
	}
	for _, v := range o.pods {
		why, _ := v.stuck(r.Now())
		if why == "" || reported(v) || (v.node != nil && v.node.State == policy.StateStopped) {
			continue
		}
		if v.previous != "" || v.pod.Status.Phase == corev1.PodPending && v.failureReason() == "" {
			event, _, err := r.lastWarning(ctx, o.net.Namespace, cmp.Or(v.previous, v.pod.UID), "")
			if err != nil {
				return err
			}
			if event != "" && v.previous != "" {
				event = why + ": " + event
			}
			why = cmp.Or(event, why)
		}
		found.add(v1alpha1.ReasonPodStuck, "validator %d does not run: %s", v.ordinal, why)
	}
	return nil
}

// lastWarning is the newest warning event about an object with a reason, and its time; "": with any reason. It skips those of the kubelet
// that only repeat the state of a container, such as "Error: ImagePullBackOff".
func (r *Reconciler) lastWarning(ctx context.Context, namespace string, uid types.UID, reason string) (message string, newest time.Time, err error) {
	var list corev1.EventList
	if err := r.Reader.List(ctx, &list, client.InNamespace(namespace), client.MatchingFields{"involvedObject.uid": string(uid)}); err != nil {
		return "", newest, fmt.Errorf("list events: %w", err)
	}
	for _, e := range list.Items {
		series := cmp.Or(e.Series, &corev1.EventSeries{})
		at := slices.MaxFunc([]time.Time{e.LastTimestamp.Time, e.EventTime.Time, series.LastObservedTime.Time}, time.Time.Compare)
		if e.Type == corev1.EventTypeWarning && !strings.HasPrefix(e.Message, "Error: ") && (reason == "" || e.Reason == reason) && at.After(newest) && r.Now().Sub(at) < warningMaxAge {
			newest, message = at, strings.TrimSpace(e.Message)
		}
	}
	return message, newest, nil
}
