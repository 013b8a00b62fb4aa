package companion

import (
	"cmp"
	"maps"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
)

const (
	// nameLabel on the ConfigMap of a companion is its name.
	nameLabel = v1alpha1.Group + "/companion"
	// inputsAnnotation on the pod of a Deployment changes with all that the pod reads at its start.
	inputsAnnotation = v1alpha1.Group + "/inputs"
)

// objects are those of a companion, in the order in which they are applied, and the optional ones that it does not have.
func objects(in desired.Input, spec *Spec, p plan) (wanted []desired.Object, unwanted []client.Object) {
	n, pod, connection := in.Network, p.pod, p.connection.files
	meta := func(name func(network, name string) string) metav1.ObjectMeta {
		return desired.ComponentMeta(n, spec.Name, name(n.Name, spec.Name))
	}
	addIf := func(needed bool, o desired.Object) {
		if needed {
			wanted = append(wanted, o)
		} else {
			unwanted = append(unwanted, o)
		}
	}

	files := &corev1.ConfigMap{TypeMeta: kind("v1", "ConfigMap"), ObjectMeta: meta(FilesName), Data: spec.Files}
	files.Labels[nameLabel] = spec.Name
	if !spec.Once && spec.Schedule == "" {
		files.Annotations[placementAnnotation] = string(p.placement)
	}
	wanted = append(wanted, files)

	if len(connection) > 0 || !p.keep { // a pod that is kept may still mount it
		addIf(len(connection) > 0, &corev1.Secret{TypeMeta: kind("v1", "Secret"), ObjectMeta: meta(readerName), Data: connection})
	}

	own, atNodes := desired.ComponentPolicies(in, spec.Name, spec.Port)
	addIf(own != nil, networkPolicy(meta(ObjectName), own))
	addIf(atNodes != nil && spec.ReadsAPI, networkPolicy(meta(accessName), atNodes))

	if spec.Port != 0 {
		service := desired.ComponentService(n, spec.Name, ObjectName(n.Name, spec.Name), portName, spec.Port)
		maps.Copy(service.Annotations, spec.ServiceAnnotations)
		wanted = append(wanted, service)
		addIf(spec.Ingress != nil, desired.Ingress(meta(ObjectName), portName, cmp.Or(spec.Ingress, &v1alpha1.IngressSpec{})))
	}

	switch {
	case spec.Once: // [Runner.runOnce] creates the Pod, which cannot be changed
		return wanted, unwanted
	case p.keep:
		return wanted, unwanted
	case spec.Schedule != "":
		return append(wanted, cronJob(meta(ObjectName), spec, pod)), unwanted
	}
	return append(wanted, deployment(meta(ObjectName), desired.ComponentSelector(n.Name, spec.Name), spec, pod)), unwanted
}

// podNeeds reports whether one of the wanted [objects] is the pod's own, or must be written before it.
func podNeeds(n *v1alpha1.PoSNetwork, o desired.Object) bool {
	if _, isPolicy := o.(*networkingv1.NetworkPolicy); isPolicy {
		return desired.RestrictsTraffic(n)
	}
	return !leadsToPod(o)
}

func leadsToPod(o client.Object) bool {
	switch o.(type) {
	case *corev1.Service, *networkingv1.Ingress:
		return true
	}
	return false
}

// possibleObjects are all that a companion may have, in the order in which they are removed. None of them holds data.
func possibleObjects(network, name string) []client.Object {
	named := func(object func(network, name string) string) metav1.ObjectMeta {
		return metav1.ObjectMeta{Name: object(network, name)}
	}
	return []client.Object{
		&networkingv1.Ingress{ObjectMeta: named(ObjectName)},
		&corev1.Service{ObjectMeta: named(ObjectName)},
		&appsv1.Deployment{ObjectMeta: named(ObjectName)},
		&batchv1.CronJob{ObjectMeta: named(ObjectName)},
		&corev1.Pod{ObjectMeta: named(ObjectName)},
		&networkingv1.NetworkPolicy{ObjectMeta: named(accessName)},
		&networkingv1.NetworkPolicy{ObjectMeta: named(ObjectName)},
		&corev1.Secret{ObjectMeta: named(readerName)},
		&corev1.ConfigMap{ObjectMeta: named(FilesName)},
	}
}

func kind(version, name string) metav1.TypeMeta {
	return metav1.TypeMeta{APIVersion: version, Kind: name}
}

func networkPolicy(meta metav1.ObjectMeta, spec *networkingv1.NetworkPolicySpec) *networkingv1.NetworkPolicy {
	policy := &networkingv1.NetworkPolicy{TypeMeta: kind("networking.k8s.io/v1", "NetworkPolicy"), ObjectMeta: meta}
	if spec != nil {
		policy.Spec = *spec
	}
	return policy
}

// deployment deletes its old pod before it creates the next, which may need the same ReadWriteOnce claim. The strategy
// Recreate would also wait for the end of that pod, which never comes on a machine that is lost.
func deployment(meta metav1.ObjectMeta, pods *metav1.LabelSelector, spec *Spec, pod *corev1.PodTemplateSpec) *appsv1.Deployment {
	replicas := int32(1)
	if spec.Stopped {
		replicas = 0
	}
	oldPodFirst := &appsv1.RollingUpdateDeployment{MaxSurge: new(intstr.FromInt32(0)), MaxUnavailable: new(intstr.FromInt32(1))}
	return &appsv1.Deployment{
		TypeMeta:   kind("apps/v1", "Deployment"),
		ObjectMeta: meta,
		Spec: appsv1.DeploymentSpec{
			Replicas:             &replicas,
			Selector:             pods,
			Strategy:             appsv1.DeploymentStrategy{Type: appsv1.RollingUpdateDeploymentStrategyType, RollingUpdate: oldPodFirst},
			RevisionHistoryLimit: new(int32(1)),
			Template:             *pod,
		},
	}
}

// jobRetries lets a run outlast several drains. A pod failure policy that ignores them would also ignore the eviction
// of a run that fills its machine's disk, and repeat that run without end. A deadline would fail a long chain.
const jobRetries = 4

// cronJob keeps its last Job that has succeeded and the last that has failed: the state is read from them.
func cronJob(meta metav1.ObjectMeta, spec *Spec, pod *corev1.PodTemplateSpec) *batchv1.CronJob {
	job := batchv1.JobSpec{BackoffLimit: new(int32(jobRetries)), Template: *pod}
	job.Template.Spec.RestartPolicy = corev1.RestartPolicyNever
	job.PodReplacementPolicy = new(batchv1.Failed) // the next pod may need the same claim
	return &batchv1.CronJob{
		TypeMeta:   kind("batch/v1", "CronJob"),
		ObjectMeta: meta,
		Spec: batchv1.CronJobSpec{
			Schedule:                   spec.Schedule,
			TimeZone:                   new("Etc/UTC"),
			Suspend:                    &spec.Stopped,
			ConcurrencyPolicy:          batchv1.ForbidConcurrent,
			SuccessfulJobsHistoryLimit: new(int32(1)),
			FailedJobsHistoryLimit:     new(int32(1)),
			JobTemplate: batchv1.JobTemplateSpec{
				ObjectMeta: metav1.ObjectMeta{Labels: meta.Labels, Annotations: meta.Annotations},
				Spec:       job,
			},
		},
	}
}
