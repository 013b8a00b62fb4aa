package controllers

import (
	"cmp"
	"context"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/backup"
	"github.com/posnet/posnet/controllers/internal/clients"
	"github.com/posnet/posnet/controllers/internal/deliveries"
	"github.com/posnet/posnet/controllers/internal/desks"
	"github.com/posnet/posnet/controllers/policy"
)

// observeAndDecide reads the network and decides what to change. After an error, both results are incomplete.
func (r *Reconciler) observeAndDecide(
	ctx context.Context, n *v1alpha1.PoSNetwork, report *stepReport,
) (*observation, *decision) {
	o, err := r.observe(ctx, n)
	report.record(stepObserve, diagnoseKeysAtRisk(o), err) // before all other problems, since it is the most urgent
	if report.stopped {
		return o, &decision{templates: o.templates}
	}

	found, err := r.diagnoseAdmission(ctx, o) // before the problems that it causes
	report.record(stepDiagnoseAdmission, found, err)
	if report.stopped {
		return o, &decision{templates: o.templates}
	}

	m := r.memoryOf(n)
	d, found, err := decide(o, m.carryOver, r.Config, r.Now())
	m.carryOver = d.carryOver
	report.record(stepDecide, found, err)
	return o, d
}

// outcome collects the results of the steps that carry out a decision. The diagnosis and the status report it.
type outcome struct {
	ceremonySecret *corev1.Secret
	trustedBlock   desired.TrustedBlock // offered to nodes that join by snapshot; zero if none needs one
	templates      templateResult
	ceremonyWaits  string // what the genesis waits for
	stake          stakeResult
	restartWaits   string             // why outdated pods are not replaced now
	backup         *backup.Result     // nil if the reconcile has not looked at it
	books          *deliveries.Result // likewise
	desks          *desks.Result      // likewise
	clients        clients.Result
}

// act carries out a decision. It returns the observation as the writes have changed it.
func (r *Reconciler) act(ctx context.Context, o *observation, d *decision, report *stepReport) (*observation, outcome) {
	out := outcome{templates: templateResult{Templates: d.templates}, restartWaits: d.rollout.Waits}
	if report.stopped {
		return o, out
	}

	annotated, annotationErr := r.recordBegun(ctx, o.genesis, o.begun)
	o = o.afterGenesis(annotated)
	settingErr := r.patchBegunSetting(ctx, o)
	report.record(stepRecordBegun, nil, cmp.Or(annotationErr, settingErr))
	if report.stopped {
		return o, out
	}

	annotated, err := r.recordRestore(ctx, o)
	o = o.afterGenesis(annotated)
	report.record(stepRecordRestore, nil, err)
	if report.stopped {
		return o, out
	}

	if o.net.Spec.Paused {
		found, err := r.checkAccounts(ctx, o, d.genesis, nil)
		report.record(stepCheckAccounts, found, err)

		// Pods move during a pause too. With an outdated record, the end of an earlier pod would count as proof.
		err = r.storeSignerRecords(ctx, o, d.resume.records)
		report.record(stepStoreSignerRecords, nil, err)
		return o, out
	}

	found, err := r.syncCertificate(ctx, o)
	report.record(stepSyncCertificate, found, err)
	if report.stopped {
		return o, out
	}

	o, out = r.runRequiredSteps(ctx, o, d, out, report)
	if report.stopped {
		return o, out
	}

	evictionWaits := r.runMaintenanceSteps(ctx, o, d, out, report)
	out.restartWaits = cmp.Or(evictionWaits, out.restartWaits)
	return o, out
}

// runRequiredSteps starts the chain and keeps its stake as declared. Each step needs all earlier ones to have succeeded.
func (r *Reconciler) runRequiredSteps(
	ctx context.Context, o *observation, d *decision, out outcome, report *stepReport,
) (*observation, outcome) {
	secret, err := r.ensureCeremonySecret(ctx, o.net)
	out.ceremonySecret = secret.object
	report.record(stepEnsureCeremonySecret, nil, err)
	if report.stopped {
		return o, out
	}

	err = r.ensureTokenSecret(ctx, o)
	report.record(stepEnsureTokenSecret, nil, err)
	if report.stopped {
		return o, out
	}

	claims, err := r.deleteEmptyClaims(ctx, o.net, o.claims)
	report.record(stepDeleteEmptyClaims, nil, err)
	if report.stopped {
		return o, out
	}
	o = o.afterClaims(claims)

	trustedBlock, found := r.chooseTrustedBlock(ctx, o, d.genesisHash(o), d.scale.Replicas)
	out.trustedBlock = trustedBlock
	report.record(stepChooseTrustedBlock, found, nil)

	workload, err := r.applyWorkload(ctx, o, d.workload, d.templates, trustedBlock)
	o = o.afterStatefulSet(workload.set)
	out.templates = workload.templates
	report.record(stepApplyWorkload, workload.problems, err)
	if report.stopped {
		return o, out
	}

	genesis, err := r.ensureGenesis(ctx, o, d.genesis, secret.value, d.peeringPods)
	o = o.afterGenesis(genesis.created)
	out.ceremonyWaits = genesis.waits
	report.record(stepEnsureGenesis, genesis.problems, err)
	if report.stopped {
		return o, out
	}

	found, err = r.checkAccounts(ctx, o, d.genesis, genesis.problems)
	report.record(stepCheckAccounts, found, err)
	if report.stopped {
		return o, out
	}

	due, found := r.planPayments(ctx, o, d.stake)
	report.record(stepSyncStake, found, nil)
	annotated, err := r.recordHistory(ctx, o, o.nextHistory(due.refills))
	o = o.afterGenesis(annotated)
	report.record(stepRecordHistory, nil, err)
	if report.stopped {
		return o, out
	}
	if err != nil || o.historyHolder() == nil {
		due.refills = nil // they would not count towards the cap
	}

	out.stake = r.syncStake(ctx, o, due)
	return o, out
}

// runMaintenanceSteps makes the writes on which no other step depends. It returns why pods could not be evicted.
func (r *Reconciler) runMaintenanceSteps(
	ctx context.Context, o *observation, d *decision, out outcome, report *stepReport,
) (evictionWaits string) {
	err := r.ensureRetention(ctx, o, out.ceremonySecret, d.acceptedInvitation)
	report.record(stepEnsureRetention, nil, err)
	if report.stopped {
		return ""
	}

	err = r.keepRecoveries(ctx, o)
	report.record(stepKeepRecoveries, nil, err)
	if report.stopped {
		return ""
	}

	found, err := r.growVolumes(ctx, o.net, o.claims, d.workload.claims)
	report.record(stepGrowVolumes, found, err)
	if report.stopped {
		return ""
	}

	err = r.syncPodMetadata(ctx, o.net, o.pods, podAnnotations{
		genesisHash:  o.genesis.hash(),
		trustedBlock: out.trustedBlock,
		upgrade:      d.upgrade.schedule,
		recovery:     o.recovery.Status(),
		peering:      desired.PeeringHash(d.workload.input),
		guests:       desired.Guests(d.workload.input),
		resumeAbove:  d.resume.permits,
		backup:       o.archived.Location,
		tls:          tlsHash(o),
	})
	report.record(stepSyncPodMetadata, nil, err)
	if report.stopped {
		return ""
	}

	rollout := d.rollout
	if out.templates.changing {
		rollout = policy.RolloutDecision{} // the decision was about the previous template
	}
	evictionWaits, err = r.replacePods(ctx, o.net, o.pods, rollout)
	report.record(stepReplacePods, nil, err)
	if report.stopped {
		return evictionWaits
	}

	err = r.retryMissingPods(ctx, o.net, o.set)
	report.record(stepRetryMissingPods, nil, err)
	if report.stopped {
		return evictionWaits
	}

	found, err = r.syncPeeringServices(ctx, o, d.peeringPods)
	report.record(stepSyncPeeringServices, found, err)
	if report.stopped {
		return evictionWaits
	}

	err = r.replaceLost(ctx, o, d.lost.replace)
	report.record(stepReplaceLost, nil, err)
	if report.stopped {
		return evictionWaits
	}

	err = r.storeSignerRecords(ctx, o, d.resume.records)
	report.record(stepStoreSignerRecords, nil, err)
	if report.stopped {
		return evictionWaits
	}

	err = r.removeServiceAccount(ctx, o)
	report.record(stepRemoveServiceAccount, nil, err)
	if report.stopped {
		return evictionWaits
	}

	found, err = r.syncArchiveService(ctx, o)
	report.record(stepSyncArchiveService, found, err)
	return evictionWaits
}

// syncCompanions runs the pods beside the nodes, also if a step for the nodes was blocked or keeps failing: they need
// a new authority before the nodes serve its certificate. Each feature reports the problems of its own pods, so they do
// not affect Ready.
func (r *Reconciler) syncCompanions(
	ctx context.Context, o *observation, d *decision, report *stepReport,
) (*backup.Result, *deliveries.Result, *desks.Result) {
	decided := d.workload.input.Network != nil
	keepsFailing := report.observed() && ctx.Err() == nil && r.memoryOf(o.net).failing.lasts(r.Now())
	if !decided || report.fatal != nil && !keepsFailing {
		return nil, nil, nil
	}

	companions := r.companionRunner(o, d)
	result := r.memoryOf(o.net).backup.Sync(ctx, r.backupInput(o, d), companions, r.Nodes)
	delivered := r.syncBooks(ctx, o, d, companions)
	served := r.syncDesks(ctx, o, d, companions)
	err := companions.RemoveOthers(ctx)
	report.record(stepSyncCompanions, nil, err)
	err = r.retainCompanionData(ctx, o)
	report.record(stepSyncCompanions, nil, err)
	return &result, delivered, served
}
