package controllers

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/policy"
)

// decision is what one reconcile has decided about a network: the step decide begins it, and later steps complete it.
type decision struct {
	desired.Input // without what [decision.input] adds

	genesis      policy.GenesisDecision
	specInvalid  bool // the pod template is not changed then
	defaultImage string
	scale        policy.ScaleDecision
	volumes      policy.VolumeDecision
	stopped      bool   // no pod is to run, whatever scale says
	upgradeWaits string // what the upgrade of the protocol waits for
	rollout      policy.RolloutDecision
	templates    desired.Templates
	stake        stakePlan

	// Decided by the steps after decide.
	templateChanging bool   // the pod template changes in this reconcile
	ceremonyWaits    string // what the genesis waits for
	stakeWaits       string // why some stake cannot change now
}

// decide applies package policy to what was observed. With an error it keeps what it has decided before.
func (p *pass) decide(ctx context.Context) error {
	r, o, d, found := p.r, p.o, p.d, p.found
	d.genesis, d.stake = o.decideGenesis(), stakePlan{account: o.account}
	*found = append(*found, o.invitationProblems...)
	for _, m := range desired.SpecProblems(o.net, d.genesis.Exists()) {
		d.specInvalid = true
		found.add(v1alpha1.ReasonInvalidSpec, "%s", m)
	}

	wanted := desired.Replicas(o.net)
	current := wanted
	if o.set != nil {
		current = cmp.Or(*o.set.Spec.Replicas, o.net.Status.Replicas, wanted) // while the network is stopped, the StatefulSet has 0
	}
	if d.stopped = o.net.Spec.Stopped; o.net.Spec.Paused {
		d.stopped = o.set != nil && *o.set.Spec.Replicas == 0
	}
	stake, err := o.stakeOf(max(wanted, current))
	if err != nil {
		return err
	}
	d.scale = policy.ScaleDecision{Replicas: wanted}
	if d.genesis.Exists() {
		d.scale = policy.Scale(policy.ScaleFacts{
			StakeFacts: stake, Voting: o.votingOf(stake), Current: current, Wanted: wanted, StakeToUnbond: o.hasStakeToUnbond(wanted),
		})
	}
	d.stake = o.decideStake(d.scale.Replicas, found)
	if err := p.decideUpgrade(ctx); err != nil {
		return err
	}
	haltAllowed := o.net.Annotations[policy.HaltAllowedAnnotation] == "true"
	d.MaxUnavailable = policy.MaxUnavailable(o.budget(stake, d.scale.Replicas), haltAllowed)
	d.volumes = r.decideVolumes(o, d.scale.Replicas)
	if !d.stopped {
		r.decideRollout(o, d, stake, haltAllowed)
	}
	d.Image, d.defaultImage = o.decideImage(r.Config.Image)
	return nil
}

func (o *observation) decideGenesis() policy.GenesisDecision {
	facts := policy.GenesisFacts{InStatus: o.net.Status.GenesisHash, Stored: o.genesis.hash()}
	for _, v := range o.withGenesis() {
		facts.Reported = append(facts.Reported, v.node.GenesisHash)
	}
	return policy.Genesis(facts)
}

// genesisHash is the hash of the genesis, even while its ConfigMap is lost; empty before there is one.
func (d *decision) genesisHash(o *observation) string {
	return cmp.Or(o.genesis.hash(), d.genesis.Hash)
}

// budget are the stakes for the disruption budget. Kubernetes counts a pod as available when it is ready; one that serves the API
// and does not vote, such as a stopped validator, must count as external stake that is offline.
func (o *observation) budget(s policy.StakeFacts, replicas int32) policy.StakeFacts {
	s.Pods = slices.Clone(s.Pods[:replicas])
	for _, v := range o.pods {
		if v.ordinal < replicas && v.ready() && v.node != nil && !v.participates() {
			s.External += s.Pods[v.ordinal]
			s.Pods[v.ordinal] = 0
		}
	}
	return s
}

// decideRollout completes a decision with the pods to replace, and records which templates work.
func (r *Reconciler) decideRollout(o *observation, d *decision, stake policy.StakeFacts, haltAllowed bool) {
	if o.set == nil || o.set.Status.ObservedGeneration != o.set.Generation {
		return // status.updateRevision is of an older template
	}
	if good := d.templates.Good; good != nil && good.Revision == "" {
		renewed := *good
		renewed.Revision = o.set.Status.UpdateRevision
		d.templates.Good = &renewed
	}
	now, idle := r.Now(), o.chain == nil || o.chain.status.Idle
	facts := policy.RolloutFacts{
		Replicas: d.scale.Replicas, HasGenesis: d.genesis.Exists(), ExternalStake: stake.ExternalOnline, TotalStake: stake.Total, HaltAllowed: haltAllowed,
	}
	if d.Upgrade != "" && !haltAllowed && (o.chain == nil || !o.chain.halted) {
		facts.Hold = fmt.Sprintf("the chain switches to another version of the protocol first (%s)", d.Upgrade)
	}
	var stakeOnNewTemplate, podsOnNewTemplate uint64 // that vote
	noGoodTemplate := d.templates.Good == nil        // then a pod that votes is enough, even before it signs again
	for _, v := range o.pods {
		if v.ordinal >= d.scale.Replicas {
			continue // it is being scaled away
		}
		pod := v.rolloutPod(o.outdated(v, &d.templates), idle, now)
		if int(v.ordinal) < len(stake.Pods) {
			pod.Stake = stake.Pods[v.ordinal]
		}
		facts.Pods = append(facts.Pods, pod)
		if !o.hasNewest(v, &d.templates) || !pod.Voting {
			continue
		}
		if pod.SignsAgain || noGoodTemplate {
			stakeOnNewTemplate += pod.Stake
			podsOnNewTemplate++
		}
		if pod.SignsAgain && v.readyFor(now) >= r.Config.CanaryPeriod {
			facts.CanaryPassed = true
		}
	}
	d.rollout = policy.Rollout(facts)
	d.recordTemplates(o, d.genesis.Exists() && stake.TemplateWorks(stakeOnNewTemplate, podsOnNewTemplate), haltAllowed)
}

func (v *podView) rolloutPod(outdated, idle bool, now time.Time) policy.RolloutPod {
	failed, unschedulable := v.stuck(now)
	return policy.RolloutPod{
		Ordinal: v.ordinal, Outdated: outdated, Leaving: !v.pod.DeletionTimestamp.IsZero(),
		Voting: v.voting() && v.previous == "", Absent: v.absent(now), SignsAgain: v.signsAgain(idle, now), StoppedVoting: v.stoppedVoting(),
		Failed: failed, Unschedulable: unschedulable,
	}
}

// decideImage resolves the image of the pods, and the default for the parts that the spec leaves out; own is that of the operator.
func (o *observation) decideImage(own string) (image, byDefault string) {
	spec, running := &o.net.Spec.Image, o.runningImage()
	switch {
	case o.net.Status.DefaultImage != "":
		byDefault = o.net.Status.DefaultImage
	case running != "" && spec.Repository == "" && spec.Tag == "":
		// An older operator did not keep the default; the network runs on it.
		byDefault = running
	case running == "" || desired.Image(o.net, own) == running:
		byDefault = own
	default:
		// The original default is unknown: keep the running image for what the spec leaves out.
		return desired.Image(o.net, running), ""
	}
	return desired.Image(o.net, byDefault), byDefault
}

// runningImage is the image that the network runs; empty before its first pod.
func (o *observation) runningImage() string {
	if o.set != nil {
		for _, c := range o.set.Spec.Template.Spec.Containers {
			if c.Name == desired.NodeContainer {
				return c.Image
			}
		}
	}
	return o.net.Status.Image
}

// prunes reports whether nodes remove old blocks without spec.storage.keepBlocks: older networks keep all.
func (o *observation) prunes() bool {
	return o.genesis != nil && o.genesis.configMap.Annotations[desired.PrunesAnnotation] != ""
}

func (d *decision) input(o *observation, c Config) desired.Input {
	in := d.Input
	in.Network, in.VolumeSize = o.net, d.volumes.Largest
	if !d.stopped {
		in.Replicas = d.scale.Replicas
	}
	in.ClusterDomain, in.ClusterAssignsUID = c.ClusterDomain, c.ClusterAssignsUID
	in.Prunes, in.Register = o.prunes(), o.enforcesStake()
	if in.Announce = d.announcements(o); o.invitation != nil {
		in.Peers = o.invitation.Peers
	}
	if o.set != nil {
		in.PodInputs = o.set.Annotations[desired.PodInputsAnnotation]
		in.FirstConfig = desired.ReadsFirstConfig(o.net.Name, &o.set.Spec.Template.Spec)
	}
	for _, v := range o.pods {
		in.FirstConfig = in.FirstConfig || desired.ReadsFirstConfig(o.net.Name, &v.pod.Spec)
	}
	return in
}

// hasStakeToUnbond reports whether the operator must unbond the treasury's stake with pods before it removes them.
func (o *observation) hasStakeToUnbond(wanted int32) bool {
	if !o.enforcesStake() || o.chain != nil && o.treasuryKey == nil {
		return false
	}
	if o.account == nil {
		return true // not known now
	}
	return slices.ContainsFunc(o.pods, func(p *podView) bool {
		a, _ := o.address(p.ordinal)
		v := o.validator(a)
		stillCounts := v.Stake > v.Bonded // unbonded stake counts until the set delay has passed
		return p.ordinal >= wanted && v.Address == a && (o.account.Bonds[a] > 0 || stillCounts)
	})
}
