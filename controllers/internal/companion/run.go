package companion

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/pkg/program/termination"
)

// Run applies the objects of a companion, and reports how it runs. An error is part of that report, because no
// companion may keep the operator from running the nodes.
func (r *Runner) Run(ctx context.Context, spec Spec) State {
	r.declared = append(r.declared, spec.Name)
	p, planErr := r.plan(ctx, &spec)
	applyErr, otherErr := planErr, error(nil)
	if planErr == nil {
		applyErr, otherErr = r.apply(ctx, &spec, p)
	}
	if applyErr != nil && spec.Stopped {
		applyErr = cmp.Or(r.stopAsItIs(ctx, &spec), applyErr)
	}
	if planErr != nil {
		return State{}.With(applyErr)
	}

	var state State
	var err error
	switch {
	case spec.Schedule != "":
		state, err = r.cronJobState(ctx, &spec)
	case p.keep:
		err = r.refreshKept(ctx, &spec, p.reread)
	case !spec.Once:
		state, err = r.deploymentState(ctx, &spec, p.pod.Annotations[inputsAnnotation], p.reread)
	case applyErr == nil && p.lacks == "": // without its ConfigMap, the Pod would never be removed
		state, err = r.runOnce(ctx, &spec, p.pod)
	}
	state.KeptImage = p.keptImage
	if p.lacks != "" {
		state.Problem, state.neverStarted = p.lacks, false
	}
	if p.works {
		state.Problem += "; until then it runs as before"
	}
	if spec.Once {
		otherErr = nil // its result does not depend on those objects
	}
	err = cmp.Or(applyErr, err, otherErr)
	if state.Ready && errors.Is(err, kube.ErrPostponed) {
		return state // it works as before, for however long the change waits for its turn
	}
	return state.With(err)
}

// Keep leaves the objects of a companion as they are, in a reconcile that cannot describe it.
func (r *Runner) Keep(name string) { r.declared = append(r.declared, name) }

// With adds an error, which may be nil. After a conflict with another writer, the next reconcile tries again.
func (s State) With(err error) State {
	switch {
	case err == nil:
	case apierrors.IsConflict(err), errors.Is(err, kube.ErrPostponed):
		s.Waits = "its objects are being updated"
	case errors.Is(err, errNoEndpoint), errors.Is(err, errClaimReplaced):
		s.Waits = err.Error()
	default:
		s.Problem, s.Reason = problem.WithAdvice(err.Error(), ""), termination.Reason{}
	}
	return s
}

// plan is what the objects of a companion are made from.
type plan struct {
	pod        *corev1.PodTemplateSpec
	placement  []byte // of that pod, see [placementAnnotation]
	keptImage  string // see [State].KeptImage
	connection connection
	lacks      string // the first valid setting, object or key that its pod needs and does not have, with the remedy
	works      bool   // that pod would not start, and the Deployment or the CronJob works as it is
	keep       bool   // the Deployment or the CronJob is not written, because it works or that pod could never start
	reread     []any  // what its program reads again while it runs
}

func (r *Runner) plan(ctx context.Context, spec *Spec) (p plan, err error) {
	p.connection, err = r.connection(ctx, spec)
	if err != nil {
		return p, err
	}
	p.keptImage, err = r.keptImage(ctx, spec)
	if err != nil {
		return p, err
	}
	p.pod, err = r.provenTemplate(ctx, spec, p.connection.nodes, p.keptImage)
	if err != nil {
		return p, err
	}
	p.placement, err = json.Marshal(placementOf(&p.pod.Spec, spec.Name))
	if err != nil {
		return p, err
	}
	read, err := r.readNeeds(ctx, &p.pod.Spec)
	if err != nil {
		return p, err
	}
	invalid := cmp.Or(spec.Invalid, memoryLimitFault(p.pod.Spec.Containers[0].Resources))
	p.lacks = cmp.Or(invalid, read.lacks)
	if p.lacks != "" && !spec.Stopped && !spec.Once {
		p.works, err = r.isWorking(ctx, spec)
		if err != nil {
			return p, err
		}
		p.keep = p.works || invalid != ""
	}

	network := r.Nodes.Network.Name
	if len(spec.Files) > 0 {
		mountFiles(&p.pod.Spec, FilesName(network, spec.Name))
	}
	if len(p.connection.files) > 0 {
		mountConnection(&p.pod.Spec, readerName(network, spec.Name))
		p.reread = append(p.reread, p.connection.files, p.connection.salt)
	}
	readOnce := read.objects
	if spec.Rereads {
		p.reread = append(p.reread, read.objects)
		readOnce = nil
	}
	if spec.Template != nil {
		addEnv(&p.pod.Spec.Containers[0], spec.Template.Env, p.connection.domain)
	}
	if spec.Schedule == "" { // each run of a CronJob reads all of it again
		p.pod.Annotations[inputsAnnotation], err = digest(p.pod, spec.Files, p.connection.readOnce(), readOnce)
	}
	return p, err
}

// apply returns the first error of the pod and of what it needs, and the first of the other objects. Each of those is
// applied whatever has happened to the rest.
func (r *Runner) apply(ctx context.Context, spec *Spec, p plan) (ofPod, ofOthers error) {
	n := r.Nodes.Network
	if n.Spec.Paused {
		return nil, nil
	}

	wanted, unwanted := objects(r.Nodes, spec, p)
	for _, o := range wanted {
		if !podNeeds(n, o) {
			ofOthers = cmp.Or(ofOthers, r.Cluster.Apply(ctx, o))
			continue
		}
		if err := r.Cluster.Apply(ctx, o); err != nil {
			return err, ofOthers
		}
	}
	for _, o := range unwanted {
		ofOthers = cmp.Or(ofOthers, r.Cluster.Remove(ctx, o))
	}
	return nil, ofOthers
}

// RemoveOthers deletes the objects of the network's companions that were neither run nor kept. It deletes no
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
	var errs []error
	for _, record := range records.Items {
		name := record.Labels[nameLabel]
		isRecord := name != "" && record.Name == FilesName(n.Name, name)
		if isRecord && !slices.Contains(r.declared, name) {
			errs = append(errs, r.remove(ctx, name))
		}
	}
	return errors.Join(errs...)
}

// remove deletes the objects of a companion in order, so that no pod outlasts its NetworkPolicy. Only its Ingress and its
// Service do not hold up the pod.
func (r *Runner) remove(ctx context.Context, name string) (first error) {
	for _, o := range possibleObjects(r.Nodes.Network.Name, name) {
		if _, isRecord := o.(*corev1.ConfigMap); isRecord && first != nil {
			break
		}
		err := r.Cluster.Remove(ctx, o)
		first = cmp.Or(first, err)
		if err != nil && !leadsToPod(o) {
			break
		}
	}
	return first
}
