package controllers

import (
	"cmp"
	"slices"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/recovering"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/invitation"
)

// decision is what one reconcile has decided about a network. Only [decide] writes it.
type decision struct {
	genesis      policy.GenesisDecision
	scale        policy.ScaleDecision
	stopped      bool // no pod is to run, regardless of scale
	stake        stakePlan
	upgrade      upgradeDecision
	volumes      policy.VolumeDecision
	rollout      policy.RolloutDecision
	templates    desired.Templates // the good and the failed pod template, by how their pods run
	defaultImage string            // supplies the parts of the image that the spec leaves out
	peeringPods  int32             // how many pods have a Service for other owners
	workload     workloadPlan
	lost         lostDecision
	resume       resumeDecision

	// acceptedInvitation is kept in the metadata of the genesis; nil if there is none to keep.
	acceptedInvitation *invitation.Invitation
	// carryOver is the input for the next decision.
	carryOver carryOver
}

// carryOver is what a decision needs from the one before.
type carryOver struct {
	nearlyFull []int32    // the pods whose volumes were reported as nearly full
	pace       paceSample // from where the pace of the chain is measured
}

// decide applies package policy to what was observed. It is pure: it reads no cluster, node or clock. With an error it
// returns what it has decided before.
func decide(o *observation, last carryOver, c Config, now time.Time) (*decision, problems, error) {
	d := &decision{
		genesis:   o.decideGenesis(),
		stopped:   o.decideStopped(),
		stake:     stakePlan{account: o.account},
		templates: o.templates,
		carryOver: last,
	}
	found := slices.Concat(o.invitationProblems, o.tls.report.Problems, diagnoseServiceAccount(o, now))
	specProblems := desired.SpecProblems(o.net, d.genesis.Exists() || o.restore.Active)
	for _, message := range specProblems {
		found.add(v1alpha1.ReasonInvalidSpec, "%s", message)
	}

	stake, err := o.stakeOf(max(desired.Replicas(o.net), o.currentReplicas()))
	if err != nil {
		return d, found, err
	}
	d.scale = o.keepProtectedPods(o.decideScale(stake, d.genesis.Exists()))
	replicas := d.scale.Replicas

	var stakeProblems, upgradeProblems problems
	d.stake, stakeProblems = o.decideStake(replicas)
	d.upgrade, upgradeProblems = o.decideUpgrade(last.pace, now)
	d.volumes = o.decideVolumes(replicas, last.nearlyFull)
	d.carryOver = carryOver{nearlyFull: d.volumes.NearlyFull, pace: d.upgrade.pace}
	d.peeringPods = peeringPods(o.net, replicas)
	if d.genesis.Reason != v1alpha1.ReasonGenesisConflict {
		d.acceptedInvitation = o.invitation
	}

	if !d.stopped {
		d.rollout, d.templates = o.decideRollout(rolloutInput{
			replicas:     replicas,
			hasGenesis:   d.genesis.Exists(),
			stake:        stake,
			upgrade:      d.upgrade.schedule,
			canaryPeriod: c.CanaryPeriod,
		}, now)
		d.rollout = o.spareProtectedPods(d.rollout)
	}
	if liveTemplateWaits(o) {
		d.rollout = policy.RolloutDecision{Waits: templateWaits(o)}
	}
	d.lost = o.decideLost(now)
	d.resume = o.decideResume(now)

	var image string
	image, d.defaultImage = o.decideImage(c.Image)
	d.workload = workloadPlan{
		input:       d.desiredInput(o, c, image, stake),
		claims:      claimPlan{replicas: replicas, size: claimSize(o.net, d.volumes), stopped: d.stopped},
		specInvalid: len(specProblems) > 0,
		waits:       templateWaits(o) != "",
		hasGenesis:  d.genesis.Exists(),
	}
	return d, slices.Concat(found, stakeProblems, upgradeProblems), nil
}

func (o *observation) decideGenesis() policy.GenesisDecision {
	facts := policy.GenesisFacts{InStatus: o.net.Status.GenesisHash, Stored: o.genesis.hash()}
	for _, v := range o.withGenesis() {
		facts.Reported = append(facts.Reported, v.node.GenesisHash)
	}
	return policy.Genesis(facts)
}

// genesisInConflict reports whether the nodes, the ConfigMap and the status disagree about which chain this is.
func (o *observation) genesisInConflict() bool {
	return o.decideGenesis().Reason == v1alpha1.ReasonGenesisConflict
}

// genesisHash is the hash of the genesis, even while its ConfigMap is lost; empty before there is one.
func (d *decision) genesisHash(o *observation) string {
	return cmp.Or(o.genesis.hash(), d.genesis.Hash)
}

// decideStopped reports whether no pod is to run. A paused network stays as it is.
func (o *observation) decideStopped() bool {
	if o.net.Spec.Paused {
		return o.set != nil && *o.set.Spec.Replicas == 0
	}
	return o.net.Spec.Stopped && len(o.protectedPods()) == 0
}

// currentReplicas is the size of the network before this reconcile.
func (o *observation) currentReplicas() int32 {
	wanted := desired.Replicas(o.net)
	if o.set == nil {
		return wanted
	}
	// While the network is stopped, the StatefulSet has 0.
	return cmp.Or(*o.set.Spec.Replicas, o.net.Status.Replicas, wanted)
}

func (o *observation) decideScale(stake policy.StakeFacts, hasGenesis bool) policy.ScaleDecision {
	wanted := desired.Replicas(o.net)
	if !hasGenesis {
		return policy.ScaleDecision{Replicas: wanted}
	}
	if current := o.currentReplicas(); wanted < current && o.lockedOut() {
		return policy.ScaleDecision{Replicas: current, Reason: v1alpha1.ReasonScaleDownRefused, Message: lockedOutMessage}
	}
	return policy.Scale(policy.ScaleFacts{
		StakeFacts:    stake,
		Voting:        o.votingOf(stake),
		Current:       o.currentReplicas(),
		Wanted:        wanted,
		StakeToUnbond: o.hasStakeToUnbond(wanted),
	})
}

// hasStakeToUnbond reports whether the operator must unbond the treasury's stake with pods before it removes them.
func (o *observation) hasStakeToUnbond(wanted int32) bool {
	lacksTreasuryKey := o.chain != nil && o.treasuryKey == nil // the key is read only when there is a view of the chain
	if !o.enforcesStake() || lacksTreasuryKey {
		return false
	}
	if o.account == nil {
		return true // not known now
	}
	return slices.ContainsFunc(o.pods, func(p *podView) bool {
		a, _ := o.address(p.ordinal)
		v := o.validator(a)
		registered := v.Address == a
		stillCounts := v.Stake > v.Bonded // unbonded stake counts until the set delay has passed
		return p.ordinal >= wanted && registered && (o.account.Bonds[a] > 0 || stillCounts)
	})
}

// decideImage resolves the image of the pods, and the default for the parts that the spec leaves out; own is that of
// the operator.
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
	return cmp.Or(o.templateImage(), o.net.Status.Image)
}

// templateImage is the image in the pod template of the StatefulSet; empty without one.
func (o *observation) templateImage() string {
	if o.set != nil {
		for _, c := range o.set.Spec.Template.Spec.Containers {
			if c.Name == desired.NodeContainer {
				return c.Image
			}
		}
	}
	return ""
}

// prunes reports whether nodes remove old blocks even if spec.storage.keepBlocks is not set. Older networks keep all.
func (o *observation) prunes() bool {
	return o.genesis != nil && o.genesis.configMap.Annotations[desired.PrunesAnnotation] != ""
}

// hasCurrentDefaults reports whether the pods get the defaults of a new network. An existing network keeps its own.
func (o *observation) hasCurrentDefaults() bool {
	switch {
	case o.set != nil:
		return o.set.Annotations[desired.DefaultsAnnotation] != ""
	case o.genesis != nil: // pods can outlive their StatefulSet, and must not be restarted for it
		return o.genesis.configMap.Annotations[desired.DefaultsAnnotation] != ""
	}
	return o.net.Status.GenesisHash == ""
}

// desiredInput is the input for package desired, apart from the trusted block, which a later step chooses.
func (d *decision) desiredInput(o *observation, c Config, image string, stake policy.StakeFacts) desired.Input {
	spareStake := policy.MaxUnavailable(o.disruptionStake(stake, d.scale.Replicas), o.haltAllowed())
	if o.lockedOut() {
		spareStake = 0
	}

	in := desired.Input{
		Network:           o.net,
		Image:             image,
		MaxUnavailable:    o.topology().SpareRelay(spareStake, o.haltAllowed()),
		ClusterDomain:     c.ClusterDomain,
		ClusterAssignsUID: c.ClusterAssignsUID,
		OperatorNamespace: c.Namespace,
		CurrentDefaults:   o.hasCurrentDefaults(),
		VolumeSize:        d.volumes.Largest,
		Begun:             o.begun,
		Archived:          o.archived,
		Recovery:          recovering.File(o.recovery.List),
		InvitedRecovery:   recovering.File(o.invitedRecords),
		Restore:           o.restore.Fill,
		Prunes:            o.prunes(),
		NoEvictions:       len(o.protectedPods()) > 0,
		ResumeAbove:       d.resume.permits,
		Register:          o.enforcesStake(),
		Upgrade:           cmp.Or(d.upgrade.schedule, o.initialUpgrade()),
		Announce:          o.announcements(d.peeringPods),
		Private:           o.private,
		PodIDs:            o.podIDs,
	}
	in.PlainHTTP = plainHTTP(o)
	in.KeptServiceAccount = keptServiceAccount(o)
	if !d.stopped {
		in.Replicas = d.scale.Replicas
	}
	if o.invitation != nil {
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
