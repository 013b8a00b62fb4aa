package fakecluster

import (
	"fmt"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
)

func (w *Cluster) PodIdentities() (uids []types.UID) {
	for _, p := range w.Pods() {
		uids = append(uids, p.UID)
	}
	return uids
}

func (w *Cluster) WantSamePods(before []types.UID) {
	w.T.Helper()
	if now := w.PodIdentities(); !slices.Equal(before, now) {
		w.T.Errorf("pods were replaced: %v, before %v", now, before)
	}
}

func (w *Cluster) KillPod(ordinal int32) {
	w.T.Helper()
	w.Must(client.IgnoreNotFound(w.API.Delete(w.T.Context(), &corev1.Pod{
		Name: desired.PodName(Name, ordinal), Namespace: Namespace,
	})))
}

// ReadyPods are the UIDs of pods that are ready.
func (w *Cluster) ReadyPods() (list []string) {
	w.T.Helper()
	for _, p := range w.Pods() {
		if isReady(&p) {
			list = append(list, string(p.UID))
		}
	}
	return list
}

// Tags lists the tags of the pods' images, by ordinal.
func (w *Cluster) Tags() string {
	w.T.Helper()
	pods := w.Pods()
	tags := make([]string, len(pods))
	for _, p := range pods {
		ordinal, _ := desired.Ordinal(Name, p.Name)
		_, tags[ordinal], _ = strings.Cut(desired.ImageOf(&p.Spec), ":")
	}
	return strings.Join(tags, " ")
}

// PodUIDAt is empty if the pod does not exist.
func (w *Cluster) PodUIDAt(ordinal int32) types.UID {
	pod := &corev1.Pod{}
	w.Get(desired.PodName(Name, ordinal), pod)
	return pod.UID
}

// LimitMemory gives the namespace a quota for the memory limits of its pods. The label "mesh" adds a sidecar of 100Mi.
func (w *Cluster) LimitMemory(limit string) {
	usage := func(pod *corev1.Pod) *resource.Quantity {
		memory := pod.Spec.Containers[0].Resources.Limits.Memory()
		if pod.Labels["mesh"] != "" {
			memory.Add(resource.MustParse("100Mi"))
		}
		return memory
	}
	quota := &corev1.ResourceQuota{Namespace: Namespace, Name: "team"}
	if !w.Get(quota.Name, quota) {
		w.Must(w.API.Create(w.T.Context(), quota))
	}

	w.AdmitPod = func(pod *corev1.Pod, _ bool) string {
		var used resource.Quantity
		for _, other := range w.Pods() {
			used.Add(*usage(&other))
		}
		quota.Status.Hard = corev1.ResourceList{corev1.ResourceLimitsMemory: resource.MustParse(limit)}
		quota.Status.Used = corev1.ResourceList{corev1.ResourceLimitsMemory: used}
		w.Must(w.API.Status().Update(w.T.Context(), quota))

		used.Add(*usage(pod))
		if used.Cmp(resource.MustParse(limit)) > 0 {
			return fmt.Sprintf("exceeded quota: team, requested: limits.memory=%s, limited: limits.memory=%s", usage(pod), limit)
		}
		return ""
	}
}

func (w *Cluster) RequireTeamLabel() {
	w.AdmitPod = func(pod *corev1.Pod, _ bool) string {
		if pod.Labels["team"] == "" {
			return "denied request: pods need the label team"
		}
		return ""
	}
}

func (w *Cluster) DeclareTeam(team string) {
	w.Edit(func(n *v1alpha1.PoSNetwork) {
		n.Spec.Metadata = &v1alpha1.MetadataSpec{Labels: map[string]string{"team": team}}
	})
}

func (w *Cluster) DeclareTag(tag string) {
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = tag })
}

func (w *Restorable) RunsPod(deployment string) bool {
	d := &appsv1.Deployment{}
	return w.Get(deployment, d) && *d.Spec.Replicas > 0
}

// EditTemplate changes the pod template as kubectl does.
func (w *Cluster) EditTemplate(change func(*corev1.PodTemplateSpec)) {
	w.T.Helper()
	set := w.Set()
	change(&set.Spec.Template)
	w.Must(w.API.Update(w.T.Context(), set))
	w.CountGeneration()
}

func AddHostAlias(p *corev1.PodTemplateSpec) {
	p.Spec.HostAliases = []corev1.HostAlias{{IP: "10.0.0.1"}}
}
