package controllers

import (
	"context"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/addons"
	"github.com/posnet/posnet/controllers/internal/backup"
	"github.com/posnet/posnet/controllers/internal/bootstrap"
	"github.com/posnet/posnet/controllers/internal/clients"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/internal/statuslog"
	"github.com/posnet/posnet/controllers/internal/treasury"
	"github.com/posnet/posnet/controllers/internal/treasurycopy"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/controllers/internal/volumes"
	"github.com/posnet/posnet/controllers/internal/workload"
)

// reconciliation is one reconcile of one network. It is the only place where the result of one step reaches another.
type reconciliation struct {
	r       *Reconciler
	network *v1alpha1.PoSNetwork // as it is stored
	memory  *memory
	started time.Time
	subjects

	observed *view.Observation // as the writes of the steps have changed it; incomplete if observing has failed
	decided  *decision         // incomplete if observing or deciding has failed
	out      outcome
	report   stepReport
}

// outcome collects the results of the steps that carry out a decision. Later steps and the status read it.
type outcome struct {
	drains          workload.Drains
	recreation      workload.Recreation
	podsWait        bool // an earlier write has failed, without which no pod may be replaced
	settingsStale   bool // the live settings could not be written
	ceremonySecret  bootstrap.CeremonySecret
	trustedBlock    desired.TrustedBlock // offered to nodes that join by snapshot; zero if none needs one
	templates       view.TemplateResult
	changeWaits     bool          // the StatefulSet has not got its new template
	survey          backup.Survey // of the backup's location, before a genesis
	genesis         bootstrap.GenesisResult
	treasuryCopy    treasurycopy.Result
	accountsChecked bool
	payments        treasury.Payments // what the treasury is to send
	stake           treasury.Result
	restartWaits    string // why outdated pods are not replaced now
	reclaiming      volumes.Reclaiming
	room            volumes.Room
	clients         clients.Result
	companions      addons.CompanionResults
}

func (r *Reconciler) newReconciliation(n *v1alpha1.PoSNetwork) *reconciliation {
	return &reconciliation{r: r, network: n, memory: r.memoryOf(n), started: r.Now(), subjects: r.subjects(n)}
}

// run runs the steps, and then writes the status.
func (c *reconciliation) run(ctx context.Context) (reconcile.Result, error) {
	ctx = c.memory.observe.WithPins(ctx)
	c.memory.kube.BeginReconcile()
	c.runSteps(ctx, steps)
	if c.report.fatal != nil {
		c.reportFailedStep(ctx)
		return retryAfter(c.report.fatal)
	}

	r, o := c.r, c.observed
	c.memory.terminations = statuslog.Terminations(r.logger(c.network.Namespace, c.network.Name), o.Pods, c.memory.terminations)
	status := c.status(c.report.problems)
	r.updateMetrics(o, status)
	updateBackupMetrics(c.network, c.out.companions.Backup)
	if err := r.writeStatus(ctx, c.network, status, o.NewTransactions); err != nil {
		r.reportFailedStatusWrite(ctx, c.network, err, c.started)
		return retryAfter(err)
	}
	r.emitLosses(o.Cluster(), status)
	c.memory.failing = failureStreak{}

	if c.report.nonFatal != nil {
		return reconcile.Result{}, c.report.nonFatal
	}
	if c.memory.kube.HasPostponed() {
		return reconcile.Result{RequeueAfter: conflictRetryDelay}, nil // behind the networks that have waited meanwhile
	}
	delay := r.requeueAfter(o, c.decided.scale.Replicas, status)
	return reconcile.Result{RequeueAfter: soonerForClients(delay, c.out.clients)}, nil
}

// runSteps runs each step whose condition holds when its turn comes.
func (c *reconciliation) runSteps(ctx context.Context, list []step) {
	for _, s := range list {
		if !s.when(c) {
			continue
		}
		if s.kind == startsPods && c.chainRuns() {
			s.kind = keepsPods
		}
		found, err := s.run(c, ctx)
		c.report.record(s, found, err)
	}
}

// chainRuns reports whether the network has pods and a chain. A restore counts as a start: each of its steps needs the last.
func (c *reconciliation) chainRuns() bool {
	o := c.observed
	return o.StatefulSet != nil && c.decided.genesis.Exists() && !o.Restore.Fill && !o.Restore.Active
}

// status is the next status of the network, with these problems.
func (c *reconciliation) status(found problem.List) *v1alpha1.PoSNetworkStatus {
	out := c.out
	if !companionsSynced(c) {
		out.companions = c.addons.UncheckedCompanions(addonsInput(c.observed), c.decided.addonsPlan())
	}
	if isRehearsal(c.observed.Restore.Status) {
		out.companions = out.companions.OfRehearsal(&c.network.Spec)
	}
	found = c.memory.grace.Apply(c.network, found, c.r.Now())
	return c.r.nextStatus(c.observed, c.decided, out, found)
}
