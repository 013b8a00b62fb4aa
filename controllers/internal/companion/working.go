package companion

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/lists"
)

// This file has what happens to a Deployment or a CronJob that exists, and cannot be changed as its spec declares.

// active is a Deployment or a CronJob of the network that starts pods.
type active struct {
	object  client.Object
	stopped client.Object // a copy that starts none
	pod     *corev1.PodSpec
}

// findActive returns nil if the companion has none, or is stopped.
func (r *Runner) findActive(ctx context.Context, spec *Spec) (*active, error) {
	var object client.Object = &appsv1.Deployment{}
	if spec.Schedule != "" {
		object = &batchv1.CronJob{}
	}
	n := r.Nodes.Network
	found, err := r.Cluster.Get(ctx, ObjectName(n.Name, spec.Name), object)
	if err != nil || !found || !metav1.IsControlledBy(object, n) {
		return nil, err
	}

	switch o := object.(type) {
	case *appsv1.Deployment:
		if o.Spec.Replicas == nil || *o.Spec.Replicas > 0 {
			stopped := o.DeepCopy()
			stopped.Spec.Replicas = new(int32(0))
			return &active{object: o, stopped: stopped, pod: &o.Spec.Template.Spec}, nil
		}
	case *batchv1.CronJob:
		if o.Spec.Suspend == nil || !*o.Spec.Suspend {
			stopped := o.DeepCopy()
			stopped.Spec.Suspend = new(true)
			return &active{object: o, stopped: stopped, pod: &o.Spec.JobTemplate.Spec.Template.Spec}, nil
		}
	}
	return nil, nil
}

// isWorking reports whether a companion has a pod that runs, or a template from which one can start. Any other template
// is not worth keeping: it would start with outdated settings as soon as its objects are created.
func (r *Runner) isWorking(ctx context.Context, spec *Spec) (bool, error) {
	live, err := r.findActive(ctx, spec)
	if err != nil || live == nil {
		return false, err
	}
	read, err := r.readNeeds(ctx, live.pod)
	if err != nil || read.lacks == "" {
		return err == nil, err
	}

	pods, err := r.pods(ctx, spec)
	return slices.ContainsFunc(pods, func(p corev1.Pod) bool { return ownContainer(&p).State.Running != nil }), err
}

// keptImage is the declared image of a Deployment with [Spec].KeepsImage, stopped or not. It is empty if that is the
// image of the nodes, or if there is no Deployment.
func (r *Runner) keptImage(ctx context.Context, spec *Spec) (string, error) {
	if !spec.KeepsImage {
		return "", nil
	}
	live, n := &appsv1.Deployment{}, r.Nodes.Network
	found, err := r.Cluster.Get(ctx, ObjectName(n.Name, spec.Name), live)
	if err != nil || !found || !metav1.IsControlledBy(live, n) {
		return "", err
	}

	kept, err := r.declaredPlacement(ctx, spec, &live.Spec.Template.Spec)
	if err != nil || kept.Image == r.Nodes.Image {
		return "", err
	}
	return kept.Image, nil
}

// provenTemplate is [podTemplate] with the image and the choice of machines of a Deployment that works, until a node has
// started with the new ones. keptImage may be empty.
func (r *Runner) provenTemplate(ctx context.Context, spec *Spec, nodes []string, keptImage string) (*corev1.PodTemplateSpec, error) {
	in := r.Nodes
	in.Image = cmp.Or(keptImage, in.Image)
	if !r.Untried || spec.Schedule != "" || spec.Once {
		return podTemplate(in, spec, nodes)
	}
	live, err := r.findActive(ctx, spec)
	if err != nil {
		return nil, err
	}
	pods, err := r.pods(ctx, spec)
	if err != nil {
		return nil, err
	}
	fails := slices.ContainsFunc(pods, func(p corev1.Pod) bool { return podState(&p, r.Now).Problem != "" })
	if live == nil || fails { // the change may be its remedy
		return podTemplate(in, spec, nodes)
	}

	kept, err := r.declaredPlacement(ctx, spec, live.pod)
	if err != nil {
		return nil, err
	}
	in.Image = kept.Image
	pod, err := podTemplate(in, spec, nodes)
	if err != nil {
		return nil, err
	}
	pod.Spec.NodeSelector = kept.NodeSelector
	pod.Spec.Affinity = kept.Affinity
	pod.Spec.Tolerations = kept.Tolerations
	return pod, nil
}

// placementAnnotation on the ConfigMap of a companion is the [placement] that was declared for its Deployment. The
// Deployment itself has what admission has made of it, and to declare that instead would restart its pod.
const placementAnnotation = v1alpha1.Group + "/placement"

// placement is the image of a companion and its choice of machines.
type placement struct {
	Image        string              `json:"image"`
	NodeSelector map[string]string   `json:"nodeSelector,omitempty"`
	Affinity     *corev1.Affinity    `json:"affinity,omitempty"`
	Tolerations  []corev1.Toleration `json:"tolerations,omitempty"`
}

func placementOf(pod *corev1.PodSpec, container string) placement {
	own := lists.Find(pod.Containers, func(c corev1.Container) bool { return c.Name == container })
	return placement{Image: own.Image, NodeSelector: pod.NodeSelector, Affinity: pod.Affinity, Tolerations: pod.Tolerations}
}

// declaredPlacement is that of the live pod if none is recorded, as by operators up to 0.8.0.
func (r *Runner) declaredPlacement(ctx context.Context, spec *Spec, live *corev1.PodSpec) (placement, error) {
	files := &corev1.ConfigMap{}
	if _, err := r.Cluster.Get(ctx, FilesName(r.Nodes.Network.Name, spec.Name), files); err != nil {
		return placement{}, err
	}
	var recorded placement
	_ = json.Unmarshal([]byte(files.Annotations[placementAnnotation]), &recorded) // an invalid one counts as none
	if recorded.Image == "" {
		return placementOf(live, spec.Name), nil
	}
	return recorded, nil
}

// refreshKept is [Runner.refresh] for the pods of a template that is kept. They still need the present token.
func (r *Runner) refreshKept(ctx context.Context, spec *Spec, reread []any) error {
	pods, err := r.pods(ctx, spec)
	if err != nil {
		return err
	}
	for _, pod := range pods {
		if err := r.refresh(ctx, &pod, reread); err != nil {
			return err
		}
	}
	return nil
}

// stopAsItIs stops a companion whose objects cannot be applied, as when the API server refuses a mistyped label.
func (r *Runner) stopAsItIs(ctx context.Context, spec *Spec) error {
	live, err := r.findActive(ctx, spec)
	if err != nil || live == nil || r.Nodes.Network.Spec.Paused {
		return err
	}
	return r.Cluster.Patch(ctx, live.object, live.stopped)
}
