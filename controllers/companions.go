package controllers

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
	"github.com/posnet/posnet/controllers/internal/companion"
	"github.com/posnet/posnet/controllers/internal/preflight"
)

// These kinds are read one by one and never watched, so an operator without these rights runs networks without companions.
//
// +kubebuilder:rbac:groups=apps,resources=deployments,verbs=get;create;patch;delete
// +kubebuilder:rbac:groups=batch,resources=cronjobs,verbs=get;create;patch;delete
// +kubebuilder:rbac:groups=batch,resources=jobs,verbs=list

// companionRunner runs the pods beside the nodes of a network.
func (r *Reconciler) companionRunner(o *observation, d *decision) *companion.Runner {
	nodes := d.workload.input
	nodes.Image = cmp.Or(o.templateImage(), nodes.Image) // they differ after a template has failed

	// A rollout to another Secret may wait for long.
	var mounted string
	for _, v := range o.pods {
		mounted = cmp.Or(mounted, desired.TokenSecretOf(&v.pod.Spec))
	}
	runner := &companion.Runner{
		Cluster:     networkObjects{r, o.net},
		Nodes:       nodes,
		Pods:        d.scale.Replicas,
		TokenSecret: cmp.Or(mounted, desired.DeclaredTokenSecret(nodes)),
		Now:         r.Now(),
	}
	if endpoint, known := apiEndpoint(o); known {
		runner.Endpoint = &endpoint
	}
	return runner
}

// retainCompanionData makes the network an owner of the claims and generated Secrets of its webhooks and desks only if its
// data is to be deleted with it. That includes those that the spec no longer has.
func (r *Reconciler) retainCompanionData(ctx context.Context, o *observation) error {
	n := o.net
	if n.Spec.Paused {
		return nil
	}
	var claims corev1.PersistentVolumeClaimList
	if err := (networkObjects{r, n}).List(ctx, map[string]string{desired.NetworkLabel: n.Name}, &claims); err != nil {
		return err
	}

	for _, claim := range claims.Items {
		isOurs := companion.IsData(n, &claim) && !companion.OfOtherChain(&claim, o.knownGenesisHash())
		if !isOurs || !claim.DeletionTimestamp.IsZero() {
			continue
		}
		secret := &corev1.Secret{}
		if _, err := read(ctx, r.Reader, n, claim.Name, secret); err != nil {
			return err
		}

		var data []client.Object
		if companion.IsData(n, secret) {
			data = append(data, secret)
		}
		if bound(&claim) { // each write would restart the binding
			data = append(data, &claim)
		}
		for _, object := range data {
			if err := r.syncUnlessManagedElsewhere(ctx, n, object, func(m *metav1.ObjectMeta) { retain(n, m) }); err != nil {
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

// networkObjects implements [companion.Cluster] and [companion.Objects].
type networkObjects struct {
	r   *Reconciler
	net *v1alpha1.PoSNetwork
}

func (c networkObjects) Apply(ctx context.Context, o desired.Object) error {
	found, err := c.r.apply(ctx, c.net, o)
	if refusal, isBlocked := errors.AsType[*blockedError](err); isBlocked {
		found = append(found, refusal.Problem)
	}
	switch {
	case len(found) > 0:
		return errors.New(found[0].Message)
	case lacksRight(err):
		return fmt.Errorf("the operator's roles are older than the operator, so upgrade them: %w", err)
	}
	return err
}

func (c networkObjects) Remove(ctx context.Context, o client.Object) error {
	err := c.r.remove(ctx, c.net, o)
	if lacksRight(err) {
		return nil // then it could not create one either
	}
	return err
}

func (c networkObjects) Patch(ctx context.Context, old, next client.Object) error {
	return c.r.patchIfChanged(ctx, old, next)
}

func (c networkObjects) Create(ctx context.Context, o client.Object) error { return c.r.create(ctx, o) }

func (c networkObjects) Get(ctx context.Context, name string, into client.Object) (bool, error) {
	return read(ctx, c.r.Reader, c.net, name, into)
}

func (c networkObjects) List(ctx context.Context, labels map[string]string, into client.ObjectList) error {
	if err := c.r.Client.List(ctx, into, client.InNamespace(c.net.Namespace), client.MatchingLabels(labels)); err != nil {
		return fmt.Errorf("list %T: %w", into, err)
	}
	return nil
}

func (c networkObjects) Resolve(ctx context.Context, ref preflight.Reference) (preflight.Object, error) {
	return c.r.readReference(ctx, c.net, ref)
}
