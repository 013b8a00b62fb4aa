package controllers

import (
	"cmp"
	"context"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/backup"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/controllers/internal/workload"
	"github.com/posnet/posnet/controllers/policy"
)

// Each of these methods is a step. It gives a subject its input, and keeps the result for the later steps.

func (c *reconciliation) observe(ctx context.Context) (problem.List, error) {
	o, err := c.observer.Observe(ctx)
	c.observed = o
	c.setDecision(&decision{templates: o.Templates}) // in case the reconcile ends before it decides
	return volumesInput(o).DiagnoseKeysAtRisk(), err // before all other problems, since it is the most urgent
}

func (c *reconciliation) diagnoseAdmission(ctx context.Context) (problem.List, error) {
	return c.peering.DiagnoseAdmission(ctx, peeringInput(c.observed))
}

func (c *reconciliation) decide(context.Context) (problem.List, error) {
	d, found, err := decide(c.observed, c.memory.carryOver, c.r.Config, c.r.Now())
	c.memory.carryOver = d.carryOver
	c.setDecision(d)
	return found, err
}

// setDecision also sets the results that hold unless a step changes them.
func (c *reconciliation) setDecision(d *decision) {
	c.decided = d
	c.out.templates = view.TemplateResult{Templates: d.templates}
	c.out.restartWaits = d.rollout.Waits
}

func (c *reconciliation) applyBudget(ctx context.Context) (problem.List, error) {
	drains, found, err := c.workload.ApplyBudget(ctx, c.decided.workload.Input)
	c.out.drains = drains
	return found, err
}

func (c *reconciliation) recreateStatefulSet(ctx context.Context) (_ problem.List, err error) {
	o, d := c.observed, c.decided
	resetsPod := d.lost.Replace != nil || len(o.Restore.Reset) > 0
	claimIsDue := resetsPod || volumesInput(o).ClaimIsDue(d.claims)
	c.out.recreation, err = c.workload.RecreateStatefulSet(ctx, workloadInput(o), d.workload, claimIsDue)
	return nil, err
}

func (c *reconciliation) recordBegun(ctx context.Context) (problem.List, error) {
	annotated, annotationErr := c.durable.RecordBegun(ctx, c.observed.Genesis, c.observed.Begun)
	c.observed = c.observed.AfterGenesis(annotated)
	settingErr := c.durable.PatchBegunSetting(ctx, durableInput(c.observed))
	return nil, cmp.Or(annotationErr, settingErr)
}

func (c *reconciliation) recordRestore(ctx context.Context) (problem.List, error) {
	annotated, err := c.durable.RecordRestore(ctx, durableInput(c.observed))
	c.observed = c.observed.AfterGenesis(annotated)
	return nil, err
}

func (c *reconciliation) syncCertificate(ctx context.Context) (problem.List, error) {
	return c.addons.SyncCertificate(ctx, addonsInput(c.observed))
}

func (c *reconciliation) applyOtherObjects(ctx context.Context) (problem.List, error) {
	return c.workload.ApplyOtherObjects(ctx, workloadInput(c.observed), c.decided.workload.Input)
}

// holdPodsAfter keeps the pods and their template as they are if a write has failed, and returns its error.
func (c *reconciliation) holdPodsAfter(err error) error {
	c.out.podsWait = c.out.podsWait || err != nil
	return err
}

func (c *reconciliation) ensureCeremonySecret(ctx context.Context) (problem.List, error) {
	secret, err := c.bootstrap.EnsureCeremonySecret(ctx, c.observed.Network)
	c.out.ceremonySecret = secret
	return nil, c.holdPodsAfter(err)
}

func (c *reconciliation) ensureTokenSecret(ctx context.Context) (problem.List, error) {
	return nil, c.holdPodsAfter(c.bootstrap.EnsureTokenSecret(ctx, bootstrapInput(c.observed)))
}

func (c *reconciliation) deleteEmptyClaims(ctx context.Context) (problem.List, error) {
	kept, err := c.volumes.DeleteEmptyClaims(ctx, volumesInput(c.observed))
	if err != nil {
		return nil, err
	}
	c.observed = c.observed.AfterClaims(kept)
	return nil, nil
}

func (c *reconciliation) chooseTrustedBlock(ctx context.Context) (problem.List, error) {
	o, d := c.observed, c.decided
	block, found := c.trustedBlock.Choose(ctx, trustedBlockInput(o), d.genesisHash(o.Genesis), d.scale.Replicas)
	c.out.trustedBlock = block
	return found, nil
}

func (c *reconciliation) disableRollingUpdate(ctx context.Context) (problem.List, error) {
	set, err := c.workload.DisableRollingUpdate(ctx, c.observed.StatefulSet)
	c.observed = c.observed.AfterStatefulSet(set)
	return nil, c.holdPodsAfter(err)
}

func (c *reconciliation) applyPodObjects(ctx context.Context) (problem.List, error) {
	input := c.decided.workload.Input
	input.TrustedBlock = c.out.trustedBlock
	state, found, err := c.workload.ApplyPodObjects(ctx, workloadInput(c.observed), input)
	c.out.podsWait = c.out.podsWait || state.Missing || state.SettingsStale
	c.out.settingsStale = state.SettingsStale
	return found, err
}

func (c *reconciliation) applyStatefulSet(ctx context.Context) (problem.List, error) {
	o, d := c.observed, c.decided
	plan := d.workload
	plan.Waits = plan.Waits || c.out.podsWait
	templates, found, err := c.workload.ApplyStatefulSet(ctx, workloadInput(o), workload.Change{
		Plan:       plan,
		Templates:  d.templates,
		Recreating: c.out.recreation.UnderWay,
		EnsureClaims: func(ctx context.Context) (problem.List, error) {
			found, err := c.volumes.EnsureClaims(ctx, volumesInput(o), d.claims)
			c.observed = o.AfterClaims(c.volumes.RefreshOwnedClaims(ctx, volumesInput(o)))
			return found, err
		},
	})
	c.out.templates = templates
	c.out.changeWaits = templates.Changing && err != nil
	return found, err
}

func (c *reconciliation) surveyBackup(ctx context.Context) (problem.List, error) {
	if c.decided.genesis.Action == policy.HoldCeremony {
		c.out.survey = c.addons.SurveyBackup(ctx, addonsInput(c.observed), c.decided.addonsPlan())
	}
	return nil, nil
}

func (c *reconciliation) ensureGenesis(ctx context.Context) (problem.List, error) {
	o, d := c.observed, c.decided
	if waits, err := c.treasuryCopy.JoinWaits(ctx, treasuryCopyInput(o)); err != nil || waits != "" {
		c.out.genesis.Waits = waits
		return nil, err
	}

	in := bootstrapInput(o)
	var admission backup.Admission
	in.Admit = func() (string, problem.List, error) {
		// The volumes come first: they lose no block, and a restore from the backup may.
		refusal, err := c.volumes.AdmitGenesis(ctx, volumesInput(o))
		if err != nil {
			return "", nil, err
		}
		if len(refusal) > 0 {
			return refusal[0].Message, refusal, nil
		}
		admission = c.addons.AdmitGenesis(o.Network, c.out.survey)
		return admission.Waits, admission.Problems, nil
	}
	in.AdmitJoin = func() (problem.List, error) { return c.volumes.AdmitJoin(ctx, volumesInput(o)) }
	result, err := c.bootstrap.EnsureGenesis(ctx, in, d.genesis, c.out.ceremonySecret.Value, d.peeringPods)
	if result.Created != nil {
		c.addons.AnnounceSurvey(admission)
	}
	c.observed = o.AfterGenesis(result.Created)
	c.out.genesis = result
	return result.Problems, err
}

func (c *reconciliation) syncTreasuryCopy(ctx context.Context) (problem.List, error) {
	result, err := c.treasuryCopy.Sync(ctx, treasuryCopyInput(c.observed))
	c.out.treasuryCopy = result
	return nil, err
}

func (c *reconciliation) checkAccounts(ctx context.Context) (problem.List, error) {
	c.out.accountsChecked = true
	return c.bootstrap.CheckAccounts(ctx, bootstrapInput(c.observed), c.decided.genesis, c.out.genesis.Problems)
}

func (c *reconciliation) planPayments(ctx context.Context) (problem.List, error) {
	due, found := c.treasury.PlanPayments(ctx, treasuryInput(c.observed), c.decided.stake)
	c.out.payments = due
	return found, nil
}

func (c *reconciliation) recordHistory(ctx context.Context) (problem.List, error) {
	in := durableInput(c.observed)
	annotated, err := c.durable.RecordHistory(ctx, in, in.NextHistory(c.out.payments.Refills))
	c.observed = c.observed.AfterGenesis(annotated)
	if err != nil || in.Validators.HistoryHolder() == nil {
		c.out.payments.Refills = nil // they would not count towards the cap
	}
	return nil, err
}

func (c *reconciliation) syncStake(ctx context.Context) (problem.List, error) {
	c.out.stake = c.treasury.Send(ctx, treasuryInput(c.observed), c.out.payments)
	return nil, nil
}

func (c *reconciliation) resetForRestore(ctx context.Context) (problem.List, error) {
	return nil, c.volumes.ResetForRestore(ctx, volumesInput(c.observed), c.observed.Restore.Reset)
}

func (c *reconciliation) ensureRetention(ctx context.Context) (problem.List, error) {
	return nil, c.durable.EnsureRetention(ctx, durableInput(c.observed), c.out.ceremonySecret.Object, c.decided.acceptedInvitation)
}

func (c *reconciliation) keepRecoveries(ctx context.Context) (problem.List, error) {
	return nil, c.durable.KeepRecoveries(ctx, durableInput(c.observed))
}

func (c *reconciliation) growVolumes(ctx context.Context) (problem.List, error) {
	return c.volumes.Grow(ctx, volumesInput(c.observed), c.decided.claims)
}

func (c *reconciliation) syncPodMetadata(ctx context.Context) (problem.List, error) {
	if c.out.settingsStale {
		return nil, nil // the kubelet would refresh the volumes too early
	}
	o, d := c.observed, c.decided
	return nil, c.workload.SyncPodMetadata(ctx, o.Network, o.Pods, workload.PodAnnotations{
		GenesisHash:  o.Genesis.HashText(),
		TrustedBlock: c.out.trustedBlock,
		Upgrade:      d.upgrade.Schedule,
		Recovery:     o.Recovery.Status(),
		Peering:      desired.PeeringHash(d.workload.Input),
		Guests:       desired.Guests(d.workload.Input),
		ResumeAbove:  d.resume.Permits,
		Backup:       o.Archived.Refresh(),
		Tls:          addonsInput(o).TLSHash(),
	})
}

func (c *reconciliation) replacePods(ctx context.Context) (problem.List, error) {
	if c.out.templates.Changing {
		return nil, nil // the decision was about the previous template
	}
	if c.out.podsWait {
		c.out.restartWaits = "an object that new pods need could not be written"
		return nil, nil
	}
	if edit := c.observed.TemplateEdit; edit != nil && edit.Unchecked != "" {
		c.out.restartWaits = "it is not known yet whether only admission has changed the template"
		return nil, nil
	}

	in := workloadInput(c.observed)
	c.workload.EmitRolloutEnd(in, c.out.templates.Templates)
	evictionWaits, found, err := c.workload.ReplacePods(ctx, in, c.decided.rollout)
	c.out.restartWaits = cmp.Or(evictionWaits, c.out.restartWaits)
	return found, err
}

func (c *reconciliation) retryMissingPods(ctx context.Context) (problem.List, error) {
	return nil, c.workload.RetryMissingPods(ctx, workloadInput(c.observed))
}

func (c *reconciliation) syncPeeringServices(ctx context.Context) (problem.List, error) {
	return c.peering.SyncServices(ctx, peeringInput(c.observed), c.decided.peeringPods)
}

func (c *reconciliation) replaceLost(ctx context.Context) (problem.List, error) {
	return nil, c.volumes.ReplaceLost(ctx, volumesInput(c.observed), c.decided.lost.Replace)
}

func (c *reconciliation) storeSignerRecords(ctx context.Context) (problem.List, error) {
	return nil, c.signers.StoreRecords(ctx, signersInput(c.observed), c.decided.resume.Records)
}

func (c *reconciliation) removeServiceAccount(ctx context.Context) (problem.List, error) {
	return nil, c.workload.RemoveServiceAccount(ctx, workloadInput(c.observed))
}

func (c *reconciliation) syncArchiveService(ctx context.Context) (problem.List, error) {
	return c.addons.SyncArchiveService(ctx, addonsInput(c.observed))
}

func (c *reconciliation) syncClients(ctx context.Context) (problem.List, error) {
	c.out.clients = c.addons.SyncClients(ctx, addonsInput(c.observed), c.decided.addonsPlan())
	return nil, nil
}

func (c *reconciliation) syncCompanions(ctx context.Context) (problem.List, error) {
	outOfTime := !unlessFatal(c) && ctx.Err() != nil
	if outOfTime {
		return nil, nil // each request would fail, and the companions would seem broken
	}
	results, err := c.addons.SyncCompanions(ctx, addonsInput(c.observed), c.decided.addonsPlan())
	c.out.companions = results
	return nil, err
}

func (c *reconciliation) retainCompanionData(ctx context.Context) (problem.List, error) {
	return nil, c.addons.RetainCompanionData(ctx, addonsInput(c.observed))
}

func (c *reconciliation) syncReclaimPolicies(ctx context.Context) (problem.List, error) {
	result, err := c.volumes.SyncReclaimPolicies(ctx, volumesInput(c.observed))
	c.out.reclaiming = result
	return nil, err
}

func (c *reconciliation) checkRoom(ctx context.Context) (problem.List, error) {
	c.out.room = c.volumes.CheckRoom(ctx, volumesInput(c.observed), c.decided.volumes)
	return nil, nil
}
