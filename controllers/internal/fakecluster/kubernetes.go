package fakecluster

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/node/chain"
)

// Kubernetes does what the StatefulSet controller, the volume provisioner, the scheduler and the kubelet would do.
//
// The StatefulSet controller under OnDelete with Parallel replaces no pod: it makes missing ones at once, all from the
// newest template, and removes surplus ones all at once. Its current revision never advances.
func (w *Cluster) Kubernetes() {
	w.T.Helper()
	if w.Ledger != nil {
		defer w.Forge(w.BlocksPerRound) // as long as the kubelet takes, the chain continues
	}
	ctx := w.T.Context()
	s := &appsv1.StatefulSet{}
	if !w.Get(Name, s) || w.finishOrphaning(s) {
		return
	}
	w.adoptPods(s)
	if s.Spec.UpdateStrategy.Type != appsv1.OnDeleteStatefulSetStrategyType || s.Spec.UpdateStrategy.RollingUpdate != nil {
		w.T.Fatalf("the StatefulSet has the update strategy %+v", s.Spec.UpdateStrategy)
	}
	before, revision := s.Status.DeepCopy(), w.revision(s)
	if s.Status.CurrentRevision == "" {
		s.Status.CurrentRevision = revision
	}
	s.Status.UpdateRevision, s.Status.ObservedGeneration = revision, s.Generation
	for _, p := range w.Pods() {
		if ordinal, _ := desired.Ordinal(Name, p.Name); ordinal >= *s.Spec.Replicas {
			w.Must(w.API.Delete(ctx, &p))
		}
	}
	for ordinal := range *s.Spec.Replicas {
		name, why := desired.PodName(Name, ordinal), ""
		switch {
		case w.Get(name, &corev1.Pod{}):
		case w.Quota != 0 && ordinal >= w.Quota:
			why = "exceeded quota"
		case s.Spec.Template.Spec.Containers[0].Image == w.Refused:
			why = "no PriorityClass with name nope was found"
		case w.AdmitPod != nil:
			why = w.AdmitPod(&corev1.Pod{ObjectMeta: s.Spec.Template.ObjectMeta, Spec: s.Spec.Template.Spec}, false)
		}
		if why != "" {
			w.Warn(s.UID, kube.FailedCreate, fmt.Sprintf("create Pod %s in StatefulSet %s failed error: %s", name, s.Name, why))
			continue
		}
		w.startPod(s, ordinal)
	}
	s.Status.Replicas = *s.Spec.Replicas
	if !equality.Semantic.DeepEqual(before, &s.Status) {
		w.Must(w.API.Status().Update(ctx, s))
	}
	w.Kubelet()
	w.RunSurvey()
}

// dryRunPod answers the dry run of a pod's creation, as the API server does.
func (w *Cluster) dryRunPod(pod *corev1.Pod) error {
	why := ""
	switch {
	case w.Quota != 0 && len(w.Pods()) >= int(w.Quota):
		why = "exceeded quota: team, requested: pods=1"
	case pod.Spec.Containers[0].Image == w.Refused:
		why = "no PriorityClass with name nope was found"
	case w.AdmitPod != nil:
		why = w.AdmitPod(pod, true)
	}

	if why != "" {
		return apierrors.NewForbidden(corev1.Resource("pods"), pod.Name, errors.New(why))
	}
	return apierrors.NewAlreadyExists(corev1.Resource("pods"), pod.Name)
}

// Pods are those of the StatefulSet.
func (w *Cluster) Pods() []corev1.Pod {
	w.T.Helper()
	var pods corev1.PodList
	w.Must(w.API.List(w.T.Context(), &pods, client.InNamespace(Namespace), client.MatchingLabels(desired.SelectorLabels(Name))))
	return pods.Items
}

// revision of the StatefulSet's template: the same one for the same template, and kept.
func (w *Cluster) revision(s *appsv1.StatefulSet) string {
	w.T.Helper()
	data, err := json.Marshal(map[string]any{"spec": map[string]any{"template": s.Spec.Template}})
	w.Must(err)
	name := Name + "-" + chain.Sum(data).String()[:10]
	if !w.Get(name, &appsv1.ControllerRevision{}) {
		w.Must(w.API.Create(w.T.Context(), &appsv1.ControllerRevision{
			Name: name, Namespace: Namespace, Data: runtime.RawExtension{Raw: data},
		}))
	}
	return name
}

// Warn leaves an event about an object, as controllers of Kubernetes do.
func (w *Cluster) Warn(about types.UID, reason, message string) {
	w.T.Helper()
	w.Next++
	w.Must(w.API.Create(w.T.Context(), &corev1.Event{
		Name: fmt.Sprintf("event-%d", w.Next), Namespace: Namespace,
		InvolvedObject: corev1.ObjectReference{UID: about}, Type: corev1.EventTypeWarning, Reason: reason, Message: message, LastTimestamp: metav1.NewTime(w.Clock),
	}))
}

// MayEvict judges by the disruption budget, as the API server does.
func (w *Cluster) MayEvict(name string) bool {
	w.T.Helper()
	budget := &policyv1.PodDisruptionBudget{}
	if !w.Get(Name, budget) {
		return true
	}
	missing := *w.Set().Spec.Replicas
	for _, p := range w.Pods() {
		switch {
		case isReady(&p):
			missing--
		case p.Name == name:
			return true // AlwaysAllow
		}
	}
	return missing < int32(budget.Spec.MaxUnavailable.IntValue())
}

func isReady(p *corev1.Pod) bool {
	for _, c := range p.Status.Conditions {
		if c.Type == corev1.PodReady {
			return c.Status == corev1.ConditionTrue
		}
	}
	return false
}

// provision gives a validator a volume on a claim that is new, or missing. No machine takes a pod without one.
func (w *Cluster) provision(s *appsv1.StatefulSet, ordinal int32) {
	w.T.Helper()
	claim := &corev1.PersistentVolumeClaim{}
	name, template := desired.ClaimName(Name, ordinal), s.Spec.VolumeClaimTemplates[0]
	if !w.Get(name, claim) {
		claim.ObjectMeta = metav1.ObjectMeta{Name: name, Namespace: Namespace, Labels: template.Labels, Annotations: template.Annotations}
		claim.Spec = *template.Spec.DeepCopy()
		w.Must(w.API.Create(w.T.Context(), claim))
	}
	if claim.Status.Phase == "" || w.Disks[name] == nil {
		w.Disks[name] = w.NewDisk()
		if brought, ok := w.Brought[ordinal]; ok {
			w.Disks[name] = &brought
		}
	}
	if claim.Status.Phase != "" {
		return
	}
	claim.Status.Phase = corev1.ClaimBound
	delete(w.Unplaced, ordinal)
	if class := claim.Spec.StorageClassName; class != nil && *class == "typo" {
		claim.Status.Phase, w.Unplaced[ordinal] = corev1.ClaimPending, true
		w.Warn(claim.UID, "ProvisioningFailed", `storageclass.storage.k8s.io "typo" not found`)
	}
	w.Must(w.API.Status().Update(w.T.Context(), claim))
}

func (w *Cluster) startPod(s *appsv1.StatefulSet, ordinal int32) {
	w.T.Helper()
	ctx := w.T.Context()
	claim := desired.ClaimName(Name, ordinal)
	w.provision(s, ordinal)
	if w.Get(desired.PodName(Name, ordinal), &corev1.Pod{}) {
		return
	}
	w.Next++
	yes := true
	pod := &corev1.Pod{
		Name: desired.PodName(Name, ordinal), Namespace: Namespace, UID: w.UID(), Labels: map[string]string{},
		OwnerReferences: []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: "StatefulSet", Name: s.Name, UID: s.UID, Controller: &yes}},
		Spec:            s.Spec.Template.Spec,
		Status: corev1.PodStatus{
			Phase: corev1.PodRunning, PodIP: fmt.Sprintf("10.0.%d.%d", w.Next/256, w.Next%256),
		},
	}
	pod.Annotations = maps.Clone(s.Spec.Template.Annotations)
	if !w.Unplaced[ordinal] {
		pod.Spec.NodeName = fmt.Sprintf("machine-%d", ordinal)
	}
	maps.Copy(pod.Labels, s.Spec.Template.Labels)
	pod.Labels[appsv1.ControllerRevisionHashLabelKey] = s.Status.UpdateRevision
	w.Must(w.API.Create(ctx, pod))
	// A pod that starts sees the ConfigMap as it is now; one that runs, when it is annotated.
	if w.podFailure(pod, ordinal) == nil {
		w.Adopt(claim)
	}
}

// podFailure is what keeps a pod's container from running; nil if nothing does.
func (w *Cluster) podFailure(p *corev1.Pod, ordinal int32) *corev1.ContainerStatus {
	c := *ContainerOf(&p.Spec, desired.NodeContainer)
	status := corev1.ContainerStatus{Name: c.Name, Image: c.Image}
	if w.NoImage[c.Image] {
		status.State.Waiting = &corev1.ContainerStateWaiting{Reason: "ImagePullBackOff"}
		return &status
	}
	limit, limited := c.Resources.Limits[corev1.ResourceMemory]
	if needs := w.Needs[ordinal]; needs != "" && limited && limit.Cmp(resource.MustParse(needs)) < 0 {
		status.State.Waiting = &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff"}
		status.LastTerminationState.Terminated = &corev1.ContainerStateTerminated{Reason: "OOMKilled", ExitCode: 137}
		return &status
	}
	return nil
}

// Kubelet refreshes the volumes of annotated pods and runs readiness probes.
func (w *Cluster) Kubelet() {
	w.T.Helper()
	for _, p := range w.Pods() {
		ordinal, _ := desired.Ordinal(Name, p.Name)
		claim := desired.ClaimName(Name, ordinal)
		if p.Spec.NodeName == "" && !w.Unplaced[ordinal] {
			p.Spec.NodeName = fmt.Sprintf("machine-%d", ordinal)
			w.Must(w.API.Update(w.T.Context(), &p))
		}
		before := p.Status.DeepCopy()
		p.Status.Phase, p.Status.ContainerStatuses = corev1.PodRunning, nil
		if p.Spec.NodeName != "" && !w.Unplaced[ordinal] {
			p.Status.Conditions = slices.DeleteFunc(p.Status.Conditions, func(c corev1.PodCondition) bool { return c.Type == corev1.PodScheduled })
		}
		trouble := w.podFailure(&p, ordinal)
		switch {
		case w.Unplaced[ordinal]:
			p.Status.Phase = corev1.PodPending
			SetPodCondition(&p, corev1.PodScheduled, false, w.Clock, "Unschedulable", "0/4 nodes are available")
		case trouble != nil:
			p.Status.ContainerStatuses = []corev1.ContainerStatus{*trouble}
		case p.Annotations[desired.GenesisHashAnnotation] != "":
			w.Adopt(claim)
		}
		runs := !w.Unplaced[ordinal] && trouble == nil
		ready := runs && w.Disks[claim].StartedFrom != nil && !w.Down[p.Status.PodIP] && !w.Unready[ordinal]
		SetPodCondition(&p, corev1.PodReady, ready, w.Clock, "", "")
		if !equality.Semantic.DeepEqual(before, &p.Status) {
			w.Must(w.API.Status().Update(w.T.Context(), &p))
			w.mu.Lock()
			w.Stale = true
			w.mu.Unlock()
		}
	}
}

func SetPodCondition(p *corev1.Pod, kind corev1.PodConditionType, yes bool, now time.Time, reason, message string) {
	status := corev1.ConditionFalse
	if yes {
		status = corev1.ConditionTrue
	}
	for i := range p.Status.Conditions {
		if c := &p.Status.Conditions[i]; c.Type == kind {
			if c.Status != status {
				c.Status, c.LastTransitionTime = status, metav1.NewTime(now)
			}
			return
		}
	}
	p.Status.Conditions = append(p.Status.Conditions, corev1.PodCondition{
		Type: kind, Status: status, LastTransitionTime: metav1.NewTime(now), Reason: reason, Message: message,
	})
}
