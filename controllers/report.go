package controllers

import (
	"errors"
	"fmt"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/policy"
)

// step identifies one step of a reconcile.
type step struct {
	label string // in errors, and in the metric of failed steps; users rely on it, so it must not change
	kind  stepKind
}

// stepKind determines what an error of a step means for the rest of the reconcile.
type stepKind int

const (
	readOnly      stepKind = iota // changes nothing; an error stops the later steps
	requiredWrite                 // an error stops the later steps
	maintenance                   // a write that no later step needs
)

// The steps, in their order. Each variable is named after the step's function; its label may differ.
var (
	stepObserve              = step{"observe", readOnly}
	stepDiagnoseAdmission    = step{"observe", readOnly}
	stepDecide               = step{"decide", readOnly}
	stepRecordBegun          = step{"history", maintenance}
	stepRecordRestore        = step{"history", maintenance}
	stepSyncCertificate      = step{"secrets", maintenance}
	stepEnsureCeremonySecret = step{"secrets", requiredWrite}
	stepEnsureTokenSecret    = step{"secrets", requiredWrite}
	stepDeleteEmptyClaims    = step{"claims", requiredWrite}
	stepChooseTrustedBlock   = step{"trust", requiredWrite}
	stepApplyWorkload        = step{"workload", requiredWrite}
	stepEnsureGenesis        = step{"genesis", requiredWrite}
	stepCheckAccounts        = step{"accounts", readOnly}
	stepRecordHistory        = step{"history", maintenance}
	stepSyncStake            = step{"stake", requiredWrite}
	stepEnsureRetention      = step{"retention", maintenance}
	stepKeepRecoveries       = step{"history", maintenance}
	stepGrowVolumes          = step{"volumes", maintenance}
	stepSyncPodMetadata      = step{"touch", maintenance}
	stepReplacePods          = step{"replace", maintenance}
	stepRetryMissingPods     = step{"nudge", maintenance}
	stepSyncPeeringServices  = step{"peering", maintenance}
	stepReplaceLost          = step{"lost", maintenance}
	stepStoreSignerRecords   = step{"signers", maintenance}
	stepRemoveServiceAccount = step{"workload", maintenance}
	stepSyncArchiveService   = step{"archive", maintenance}
	stepSyncCompanions       = step{"companions", maintenance}
	stepDiagnose             = step{"diagnose", readOnly}
)

// stepReport collects the problems and errors of the steps of one reconcile. The steps themselves do not see it.
type stepReport struct {
	// problems become the Degraded condition.
	problems problems
	// stopped means that the remaining steps are skipped. Unless fatal is set, the diagnosis still runs.
	stopped bool
	// fatal ends the reconcile, and reaches the status only if it persists. It is the error of fatalStep.
	fatal     error
	fatalStep step
	// nonFatal is returned after the status write, so that the operator's own alerts see it.
	nonFatal error
}

// record adds the result of a step, and decides by the class of its error how the reconcile continues.
func (report *stepReport) record(s step, found problems, err error) {
	failures := stepErrors.WithLabelValues(s.label) // creates the series at zero
	report.problems = append(report.problems, found...)
	if err == nil {
		return
	}

	stepErr := fmt.Errorf("%s: %w", s.label, err)
	switch class := classify(err); {
	case class == classBlocked:
		blocked, _ := errors.AsType[*blockedError](err)
		report.problems = append(report.problems, blocked.Problem)
		report.stopped = true

	case ownerKindUnknown(err):
		waiting := problem(v1alpha1.ReasonCreating, "the API server's admission does not know the kind PoSNetwork yet")
		waiting.Transient = true
		report.problems = append(report.problems, waiting)
		report.stopped = s.kind != maintenance

	case class == classRefused:
		report.problems = append(report.problems, refusedRequest(err))
		report.stopped = s.kind != maintenance
		if lacksRight(err) { // the operator's administrator must act, not the network's owner
			failures.Inc()
			report.nonFatal = errors.Join(report.nonFatal, stepErr)
		}

	case class == classFailed && s.kind == maintenance: // such as while a webhook is down
		temporary := refusedRequest(err)
		temporary.Transient = true
		report.problems = append(report.problems, temporary)
		failures.Inc()
		report.nonFatal = errors.Join(report.nonFatal, stepErr)

	default: // a conflict, or a failure of a step that later ones need
		failures.Inc()
		report.stopped = true
		if report.fatal == nil { // the companions may run after the first
			report.fatal = stepErr
			report.fatalStep = s
		}
	}
}

// observed reports whether no fatal error has left the observation or the decision incomplete.
func (report *stepReport) observed() bool {
	return report.fatalStep != stepObserve && report.fatalStep != stepDecide
}

func refusedRequest(err error) policy.Problem {
	return problem(v1alpha1.ReasonObjectRefused, "the API server refuses a request: %v", err)
}
