package controllers

import (
	"context"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/diagnose"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/view"
)

// These are for the tests that use package fakecluster. It imports this package, so they cannot be inside it.

const (
	BusyHeightInterval = busyHeightInterval
	ConflictRetryDelay = conflictRetryDelay
)

var (
	CatchUpProgress = catchUpProgress
	NodeVersions    = nodeVersions
	ProtocolStatus  = protocolStatus

	CertificateExpiry       = certificateExpiry
	CertificateRemaining    = certificateRemaining
	ForgetMetrics           = forgetMetrics
	NetworkCondition        = networkCondition
	NetworkValidatorsAbsent = networkValidatorsAbsent
)

func (c Config) Installation() diagnose.Installation { return c.installation() }

func (r *Reconciler) Objects(n *v1alpha1.PoSNetwork) *kube.Objects { return r.objects(n) }

func (r *Reconciler) StatusChanged(old, next *v1alpha1.PoSNetworkStatus) bool {
	return r.statusChanged(old, next)
}

func (r *Reconciler) Terminations(n *v1alpha1.PoSNetwork) map[string]time.Time {
	return r.memoryOf(n).terminations
}

func (r *Reconciler) Observe(ctx context.Context, n *v1alpha1.PoSNetwork) (*view.Observation, error) {
	return r.subjects(n).observer.Observe(ctx)
}

// Decide returns the whole decision, and its input for package desired.
func (r *Reconciler) Decide(o *view.Observation) (any, desired.Input, error) {
	d, _, err := decide(o, carryOver{}, r.Config, r.Now())
	if err != nil {
		return nil, desired.Input{}, err
	}
	return d, d.workload.Input, nil
}
