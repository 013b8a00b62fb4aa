package companion

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/preflight"
	"github.com/posnet/posnet/node/tokenfile"
)

// Run applies the objects of a companion, and reports how it runs. An error is part of that report, because no
// companion may keep the operator from running the nodes.
func (r *Runner) Run(ctx context.Context, spec Spec) State {
	r.declared = append(r.declared, spec.Name)
	p, err := r.plan(ctx, &spec)
	if err != nil {
		return State{}.with(err)
	}
	applyErr := r.apply(ctx, &spec, p)

	var state State
	if spec.Schedule == "" {
		state, err = r.deploymentState(ctx, &spec, p.pod.Annotations[inputsAnnotation])
	} else {
		state, err = r.cronJobState(ctx, &spec)
	}
	state.Problem = cmp.Or(p.lacks, state.Problem)
	return state.with(cmp.Or(applyErr, err))
}

// with adds an error, which may be nil. After a conflict with another writer, the next reconcile tries again.
func (s State) with(err error) State {
	switch {
	case err == nil:
	case apierrors.IsConflict(err):
		s.Waits = "its objects are being updated"
	default:
		s.Problem = err.Error()
	}
	return s
}

// plan is what the objects of a companion are made from.
type plan struct {
	pod   *corev1.PodTemplateSpec
	token string // empty if it needs none
	lacks string // the first object or key that its pod needs and that does not exist, with the remedy
}

func (r *Runner) plan(ctx context.Context, spec *Spec) (p plan, err error) {
	p.pod, err = podTemplate(r.Nodes, spec)
	if err != nil {
		return p, err
	}
	p.token, err = r.readerToken(ctx, spec)
	if err != nil {
		return p, err
	}
	read, err := r.readNeeds(ctx, &p.pod.Spec)
	if err != nil {
		return p, err
	}
	p.lacks = read.lacks

	network := r.Nodes.Network.Name
	if len(spec.Files) > 0 {
		mountFiles(&p.pod.Spec, FilesName(network, spec.Name))
	}
	if p.token != "" {
		mountReader(&p.pod.Spec, readerName(network, spec.Name))
	}
	if spec.Schedule == "" { // each run of a CronJob reads all of it again
		p.pod.Annotations[inputsAnnotation], err = digest(p.pod, spec.Files, p.token, read.objects)
	}
	return p, err
}

// readerToken returns the read-only token for a companion, or "" if it needs none. Nodes accept it for as long as the
// token from which it is derived, so their Secret, which may be the owner's, need not change.
func (r *Runner) readerToken(ctx context.Context, spec *Spec) (string, error) {
	if !spec.ReadsAPI || r.TokenSecret == "" {
		return "", nil
	}
	secret, err := r.Cluster.Resolve(ctx, preflight.Reference{Kind: preflight.Secret, Name: r.TokenSecret})
	if err != nil {
		return "", err
	}

	file := secret.Data[desired.TokenKey]
	if valid, _ := tokenfile.Parse(file); len(valid) > 0 {
		return tokenfile.Derived(tokenfile.First(file)), nil
	}
	if spec.Stopped {
		return "", nil
	}
	return "", fmt.Errorf("the API requires a token, and Secret %s has none under the key %q: add one", r.TokenSecret, desired.TokenKey)
}

func (r *Runner) apply(ctx context.Context, spec *Spec, p plan) error {
	if r.Nodes.Network.Spec.Paused {
		return nil
	}

	wanted, unwanted := objects(r.Nodes, spec, p.pod, p.token)
	for _, o := range wanted {
		if err := r.Cluster.Apply(ctx, o); err != nil {
			return err
		}
	}
	for _, o := range unwanted {
		if err := r.Cluster.Remove(ctx, o); err != nil {
			return err
		}
	}
	return nil
}

// RemoveOthers deletes the objects of the network's companions for which [Runner.Run] was not called. It deletes no
// claim, and nothing that the owner has supplied.
func (r *Runner) RemoveOthers(ctx context.Context) error {
	n := r.Nodes.Network
	if n.Spec.Paused {
		return nil
	}

	var records corev1.ConfigMapList
	if err := r.Cluster.List(ctx, map[string]string{desired.NetworkLabel: n.Name}, &records); err != nil {
		return err
	}
	for _, record := range records.Items {
		name := record.Labels[nameLabel]
		isRecord := name != "" && record.Name == FilesName(n.Name, name)
		if !isRecord || slices.Contains(r.declared, name) {
			continue
		}
		for _, o := range possibleObjects(n.Name, name) {
			if err := r.Cluster.Remove(ctx, o); err != nil {
				return err
			}
		}
	}
	return nil
}
