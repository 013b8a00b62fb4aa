package controllers

import (
	"context"

	"github.com/posnet/posnet/controllers/internal/problem"
)

// step is one part of a reconcile.
type step struct {
	label string // in errors, and in the metric of failed steps; users rely on it, so it must not change
	kind  stepKind
	when  func(*reconciliation) bool
	// run returns what the owner has to solve as problems. They count even if it also returns an error.
	run func(*reconciliation, context.Context) (problem.List, error)
}

// The labels of the steps without which no status can be computed.
const (
	labelObserve = "observe"
	labelDecide  = "decide"
)

// steps is the order of a reconcile. Problems reach the status in this order too, and the first gives its reason.
var steps = []step{
	{labelObserve, readOnly, always, (*reconciliation).observe},
	{labelObserve, readOnly, unlessStopped, (*reconciliation).diagnoseAdmission}, // before the problems that it causes
	{labelDecide, readOnly, unlessStopped, (*reconciliation).decide},

	{"workload", maintenance, unlessPaused, (*reconciliation).applyBudget},         // first: a drain may come at any time
	{"workload", maintenance, unlessPaused, (*reconciliation).recreateStatefulSet}, // early: Kubernetes replaces a deleted claim soon
	{"history", maintenance, unlessStopped, (*reconciliation).recordBegun},
	{"history", maintenance, unlessStopped, (*reconciliation).recordRestore},
	{"secrets", maintenance, unlessPaused, (*reconciliation).syncCertificate},
	{"workload", maintenance, unlessPaused, (*reconciliation).applyOtherObjects},

	// These steps start the pods. Each needs the earlier ones, but a chain that runs does not.
	{"secrets", startsPods, unlessPaused, (*reconciliation).ensureCeremonySecret},
	{"secrets", startsPods, unlessPaused, (*reconciliation).ensureTokenSecret},
	{"claims", startsPods, unlessPaused, (*reconciliation).deleteEmptyClaims},
	{"trust", startsPods, unlessPaused, (*reconciliation).chooseTrustedBlock},
	{"workload", startsPods, unlessRecreating, (*reconciliation).disableRollingUpdate},
	{"workload", startsPods, unlessPaused, (*reconciliation).applyPodObjects},
	{"workload", startsPods, unlessPaused, (*reconciliation).applyStatefulSet},

	// These steps begin the chain and keep its stake as declared. Each needs the earlier ones.
	{"genesis", requiredWrite, unlessPaused, (*reconciliation).surveyBackup},
	{"genesis", requiredWrite, unlessPaused, (*reconciliation).ensureGenesis},
	{"retention", maintenance, whenDecided, (*reconciliation).syncTreasuryCopy}, // also if an earlier step is blocked
	{"accounts", readOnly, unlessStopped, (*reconciliation).checkAccounts},
	{"stake", readOnly, unlessPaused, (*reconciliation).planPayments},
	{"history", maintenance, unlessPaused, (*reconciliation).recordHistory},
	{"stake", requiredWrite, unlessPaused, (*reconciliation).syncStake},
	{"claims", requiredWrite, podsMayBeReset, (*reconciliation).resetForRestore}, // before a rollout gives their volumes to new pods

	// These steps do not depend on each other.
	{"retention", maintenance, unlessPaused, (*reconciliation).ensureRetention},
	{"history", maintenance, unlessPaused, (*reconciliation).keepRecoveries},
	{"volumes", maintenance, unlessPaused, (*reconciliation).growVolumes},
	{"touch", maintenance, unlessPaused, (*reconciliation).syncPodMetadata},
	{"replace", maintenance, unlessRecreating, (*reconciliation).replacePods},
	{"nudge", maintenance, unlessRecreating, (*reconciliation).retryMissingPods},
	{"peering", maintenance, unlessPaused, (*reconciliation).syncPeeringServices},
	{"lost", maintenance, podsMayBeReset, (*reconciliation).replaceLost},
	{"signers", maintenance, signersMayMove, (*reconciliation).storeSignerRecords},
	{"workload", maintenance, unlessPaused, (*reconciliation).removeServiceAccount},
	{"archive", maintenance, unlessPaused, (*reconciliation).syncArchiveService},

	// These steps only read during a pause.
	{"companions", maintenance, always, (*reconciliation).syncClients}, // no other problem may delay a revocation
	{"companions", maintenance, companionsMayRun, (*reconciliation).syncCompanions},
	{"companions", maintenance, companionsSynced, (*reconciliation).retainCompanionData},
	{"retention", maintenance, whenDecided, (*reconciliation).syncReclaimPolicies}, // no other problem may leave a volume unprotected
	{"volumes", readOnly, whenDecided, (*reconciliation).checkRoom},

	{"diagnose", readOnly, unlessFatal, (*reconciliation).diagnose},
}

func always(*reconciliation) bool { return true }

// unlessFatal holds unless an error ends the reconcile.
func unlessFatal(c *reconciliation) bool { return c.report.fatal == nil }

// unlessStopped holds unless an earlier step was blocked, or has failed and later ones need it.
func unlessStopped(c *reconciliation) bool { return !c.report.stopped }

// whenDecided holds also if an earlier step was blocked or has failed, unless that was observing or deciding.
func whenDecided(c *reconciliation) bool { return c.decided.workload.Input.Network != nil }

// unlessPaused is [unlessStopped] for a step that spec.paused skips.
func unlessPaused(c *reconciliation) bool { return unlessStopped(c) && !c.network.Spec.Paused }

// unlessRecreating is [unlessPaused] for a step that writes the StatefulSet, or needs it to create a pod.
func unlessRecreating(c *reconciliation) bool { return unlessPaused(c) && !c.out.recreation.UnderWay }

// podsMayBeReset holds if a pod that is deleted with its claim gets a volume as declared.
func podsMayBeReset(c *reconciliation) bool { return unlessRecreating(c) && !c.out.recreation.Due }

// signersMayMove holds during a pause too, whatever is wrong with the accounts. Pods move then as well, and with an
// outdated record, the end of an earlier pod would count as proof that a validator may resume.
func signersMayMove(c *reconciliation) bool {
	if c.network.Spec.Paused {
		return c.out.accountsChecked
	}
	return unlessStopped(c)
}

// companionsMayRun holds also if a step for the nodes was blocked or keeps failing: the pods beside the nodes need a
// new authority before the nodes serve its certificate.
func companionsMayRun(c *reconciliation) bool {
	keepsFailing := c.report.observed() && c.memory.failing.lasts(c.r.Now())
	return whenDecided(c) && (unlessFatal(c) || keepsFailing)
}

func companionsSynced(c *reconciliation) bool { return c.out.companions.Backup != nil }
