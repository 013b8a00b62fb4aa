package addons

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/backup"
	"github.com/posnet/posnet/controllers/internal/companion"
	"github.com/posnet/posnet/controllers/internal/deliveries"
	"github.com/posnet/posnet/controllers/internal/desks"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/internal/view"
)

// CompanionResults is the state of the pods beside the nodes.
type CompanionResults struct {
	Backup     *backup.Result // nil if the reconcile has not looked at it
	Deliveries *deliveries.Result
	Desks      *desks.Result
}

// SyncCompanions runs the backup, the exports, the webhooks and the desks, and removes those that the spec no longer
// has. Each reports the problems of its own pods, so they do not affect Ready. The results are valid after an error too.
func (s *Syncer) SyncCompanions(ctx context.Context, in *Input, plan Plan) (CompanionResults, error) {
	runner := s.companionRunner(in, plan)
	results := CompanionResults{
		Backup:     new(s.Memory.Backup.Sync(ctx, s.backupInput(in, plan), runner, s.Nodes)),
		Deliveries: s.syncDeliveries(ctx, in, plan, runner),
		Desks:      s.syncDesks(ctx, in, plan, runner),
	}
	return results, runner.RemoveOthers(ctx)
}

// UncheckedCompanions is the result for a reconcile that cannot look at them.
func (s *Syncer) UncheckedCompanions(in *Input, plan Plan) CompanionResults {
	results := CompanionResults{
		Deliveries: new(s.Memory.deliveries.Unchecked(s.deliveriesInput(in, plan))),
		Desks:      new(desks.Unchecked(s.desksInput(in, plan))),
	}
	s.warnOfBacklogs(in, results.Deliveries.Backlogs)
	return results
}

// companionObjects implements [companion.Cluster], whose callers report each error in the status of a companion.
type companionObjects struct{ *kube.Objects }

func (c companionObjects) Apply(ctx context.Context, o desired.Object) error {
	found, err := c.Objects.Apply(ctx, o)
	if refusal, isBlocked := errors.AsType[*problem.BlockedError](err); isBlocked {
		found = append(found, refusal.Problem)
	}
	switch {
	case len(found) > 0:
		return errors.New(found[0].Message)
	case kube.LacksRight(err):
		return fmt.Errorf("the operator's roles are older than the operator, so upgrade them: %w", err)
	}
	return err
}

func (c companionObjects) Remove(ctx context.Context, o client.Object) error {
	err := c.Objects.Remove(ctx, o)
	if kube.LacksRight(err) {
		return nil // then it could not create one either
	}
	return err
}

// These kinds are read one by one and never watched, so an operator without these rights runs networks without companions.
//
// +kubebuilder:rbac:groups=apps,resources=deployments,verbs=get;create;patch;delete
// +kubebuilder:rbac:groups=batch,resources=cronjobs,verbs=get;create;patch;delete
// +kubebuilder:rbac:groups=batch,resources=jobs,verbs=list
//
// The pod that lists a backup's location before a genesis is the only one that the operator creates itself.
//
// +kubebuilder:rbac:groups="",resources=pods,verbs=create

// companionRunner runs the pods beside the nodes of a network.
func (s *Syncer) companionRunner(in *Input, plan Plan) *companion.Runner {
	nodes := plan.Nodes
	nodes.Image = cmp.Or(in.PodTemplate.DeclaredImage(), nodes.Image) // they differ after a template has failed

	// A rollout to another Secret may wait for long.
	var mounted string
	for _, v := range in.Pods {
		mounted = cmp.Or(mounted, desired.TokenSecretOf(&v.Pod.Spec))
	}
	runner := &companion.Runner{
		Cluster:     companionObjects{s.Objects},
		LastWarning: s.Objects.LastWarning,
		Nodes:       nodes,
		Untried:     in.PodTemplate.Untried(desired.PodInputs(plan.Nodes)),
		Pods:        plan.Replicas,
		TokenSecret: cmp.Or(mounted, desired.DeclaredTokenSecret(nodes)),
		Now:         s.Now(),
	}
	if endpoint, known := in.APIEndpoint(); known {
		runner.Endpoint = &endpoint
	}
	return runner
}

// RetainCompanionData makes the network an owner of the claims and generated Secrets of its webhooks and desks only if its
// data is to be deleted with it. That includes those that the spec no longer has.
func (s *Syncer) RetainCompanionData(ctx context.Context, in *Input) error {
	n := in.Network
	if n.Spec.Paused {
		return nil
	}
	var claims corev1.PersistentVolumeClaimList
	if err := s.Objects.List(ctx, map[string]string{desired.NetworkLabel: n.Name}, &claims); err != nil {
		return err
	}

	for _, claim := range claims.Items {
		isOurs := companion.IsData(n, &claim) && !companion.OfOtherChain(&claim, in.KnownGenesisHash())
		if !isOurs || !claim.DeletionTimestamp.IsZero() {
			continue
		}
		secret := &corev1.Secret{}
		if _, err := s.Objects.Get(ctx, claim.Name, secret); err != nil {
			return err
		}

		var data []client.Object
		if companion.IsData(n, secret) {
			data = append(data, secret)
		}
		if view.Bound(&claim) { // each write would restart the binding
			data = append(data, &claim)
		}
		for _, object := range data {
			if err := s.Objects.SyncUnlessManagedElsewhere(ctx, object, func(m *metav1.ObjectMeta) { retain(n, m) }); err != nil {
				return err
			}
		}
	}
	return nil
}

func retain(n *v1alpha1.PoSNetwork, m *metav1.ObjectMeta) {
	desired.DisablePruning(m)
	if !desired.Retained(n) {
		m.OwnerReferences = append(m.OwnerReferences, desired.PlainReference(n))
	}
}
