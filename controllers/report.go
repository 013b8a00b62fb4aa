package controllers

import (
	"errors"
	"fmt"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/problem"
)

// stepKind determines what an error of a step means for the rest of the reconcile.
type stepKind int

const (
	readOnly      stepKind = iota // changes nothing; an error stops the later steps
	requiredWrite                 // an error stops the later steps
	maintenance                   // a write that no later step needs
	startsPods                    // a required write until the chain runs, and keepsPods from then on
	keepsPods                     // no later step needs it, but the status waits for it as for a required write
)

// stepReport collects the problems and errors of the steps of one reconcile. The steps themselves do not see it.
type stepReport struct {
	// problems become the Degraded condition.
	problems problem.List
	// stopped means that the remaining steps are skipped. Unless fatal is set, the diagnosis still runs.
	stopped bool
	// fatal ends the reconcile, and reaches the status only if it persists. fatalLabel is that of its step.
	fatal      error
	fatalLabel string
	// nonFatal is returned after the status write, so that the operator's own alerts see it.
	nonFatal error
}

// record adds the result of a step, and decides by the class of its error how the reconcile continues.
func (report *stepReport) record(s step, found problem.List, err error) {
	failures := stepErrors.WithLabelValues(s.label) // creates the series at zero
	report.problems = append(report.problems, found...)
	if err == nil {
		return
	}
	if independent, isJoined := err.(interface{ Unwrap() []error }); isJoined {
		for _, one := range independent.Unwrap() {
			report.record(s, nil, one)
		}
		return
	}

	stepErr := fmt.Errorf("%s: %w", s.label, err)
	stops := report.stopped || (s.kind != maintenance && s.kind != keepsPods)
	switch class := kube.Classify(err); {
	case class == kube.ClassBlocked:
		blocked, _ := errors.AsType[*problem.BlockedError](err)
		report.problems = append(report.problems, blocked.Problem)
		report.stopped = stops

	case class == kube.ClassPostponed:
		if !problem.Has(report.problems, v1alpha1.ReasonSlowWrites) {
			slow := problem.New(v1alpha1.ReasonSlowWrites, "%v", kube.ErrPostponed)
			slow.Transient = true
			report.problems = append(report.problems, slow)
		}
		report.stopped = stops

	case kube.OwnerKindUnknown(err):
		waiting := problem.New(v1alpha1.ReasonCreating, "the API server's admission does not know the kind PoSNetwork yet")
		waiting.Transient = true
		report.problems = append(report.problems, waiting)
		report.stopped = stops

	case class == kube.ClassRefused:
		report.problems = append(report.problems, kube.Refused(err))
		report.stopped = stops
		if kube.LacksRight(err) { // the operator's administrator must act, not the network's owner
			failures.Inc()
			report.nonFatal = errors.Join(report.nonFatal, stepErr)
		}

	case class == kube.ClassFailed && s.kind == maintenance: // such as while a webhook is down
		temporary := kube.Refused(err)
		temporary.Transient = true
		report.problems = append(report.problems, temporary)
		failures.Inc()
		report.nonFatal = errors.Join(report.nonFatal, stepErr)

	default: // a conflict, or a failure of any other step
		failures.Inc()
		report.stopped = stops || class == kube.ClassConflict
		if report.fatal == nil { // further steps may run after the first
			report.fatal = stepErr
			report.fatalLabel = s.label
		}
	}
}

// observed reports whether no fatal error has left the observation or the decision incomplete.
func (report *stepReport) observed() bool {
	return report.fatalLabel != labelObserve && report.fatalLabel != labelDecide
}
