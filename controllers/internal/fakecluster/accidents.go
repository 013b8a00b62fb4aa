package fakecluster

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
)

// LoseGenesis deletes the genesis ConfigMap; LoseStatus empties the status.
func (w *Cluster) LoseGenesis() {
	w.T.Helper()
	w.Must(client.IgnoreNotFound(w.API.Delete(w.T.Context(), &corev1.ConfigMap{
		Name: desired.GenesisName(Name), Namespace: Namespace,
	})))
}

func (w *Cluster) LoseStatus() {
	w.T.Helper()
	n := w.Network()
	n.Status = v1alpha1.PoSNetworkStatus{}
	w.Must(w.API.Status().Update(w.T.Context(), n))
}

func (w *Cluster) DeleteObject(name string, o client.Object) {
	w.T.Helper()
	w.Get(name, o)
	w.Must(w.API.Delete(w.T.Context(), o))
}

// DeleteClaimInUse deletes a claim that Kubernetes keeps for its running pod.
func (w *Cluster) DeleteClaimInUse(ordinal int32) {
	w.T.Helper()
	c := w.ClaimAt(ordinal)
	c.Finalizers = []string{"kubernetes.io/pvc-protection"}
	w.Must(w.API.Update(w.T.Context(), c))
	w.Must(w.API.Delete(w.T.Context(), c))
}

// CollectGarbage deletes what the network owned, as the garbage collector does, and the pods of its StatefulSet.
func (w *Cluster) CollectGarbage(n *v1alpha1.PoSNetwork) {
	w.T.Helper()
	w.Owned(n, func(o client.Object) error { return w.API.Delete(w.T.Context(), o) })
	for _, p := range w.Pods() {
		w.Must(w.API.Delete(w.T.Context(), &p))
	}
}

// Owned calls do for every object that the network owns.
func (w *Cluster) Owned(n *v1alpha1.PoSNetwork, do func(client.Object) error) {
	w.T.Helper()
	for _, list := range []client.ObjectList{
		&appsv1.StatefulSetList{}, &corev1.ServiceList{}, &corev1.ConfigMapList{}, &corev1.SecretList{}, &corev1.ServiceAccountList{},
		&policyv1.PodDisruptionBudgetList{}, &networkingv1.NetworkPolicyList{}, &corev1.PersistentVolumeClaimList{},
	} {
		w.Must(w.API.List(w.T.Context(), list, client.InNamespace(Namespace)))
		w.Must(apimeta.EachListItem(list, func(o runtime.Object) error {
			object := o.(client.Object)
			if slices.ContainsFunc(object.GetOwnerReferences(), func(ref metav1.OwnerReference) bool { return ref.UID == n.UID }) {
				return do(object)
			}
			return nil
		}))
	}
}

// LoseVolume deletes a volume claim and the pod on it, as a person does.
func (w *Cluster) LoseVolume(ordinal int32) {
	w.T.Helper()
	claim := desired.ClaimName(Name, ordinal)
	for name, o := range map[string]client.Object{claim: &corev1.PersistentVolumeClaim{}, desired.PodName(Name, ordinal): &corev1.Pod{}} {
		if w.Get(name, o) {
			w.Must(w.API.Delete(w.T.Context(), o))
		}
	}
	delete(w.Disks, claim)
}

// Recreate deletes the network, lets what it owned go, and applies it again; class is another storage class.
func (w *Cluster) Recreate(class string) {
	w.T.Helper()
	old := w.Network()
	spec := old.Spec
	if spec.Storage.StorageClassName = nil; class != "" {
		spec.Storage.StorageClassName = &class
	}
	w.Must(w.API.Delete(w.T.Context(), old))
	w.CollectGarbage(old)
	w.Clock = w.Clock.Add(time.Hour)
	w.Must(w.API.Create(w.T.Context(), &v1alpha1.PoSNetwork{
		Name: Name, Namespace: Namespace, UID: w.UID(), Generation: 1, CreationTimestamp: metav1.NewTime(w.Clock),
		Spec: spec,
	}))
}

func RawExtension(json string) *runtime.RawExtension { return &runtime.RawExtension{Raw: []byte(json)} }

func Forbidden(verb string) error {
	return apierrors.NewForbidden(corev1.Resource("persistentvolumes"), "", errors.New(`User "operator" cannot `+verb+` resource`))
}

// Refuse has the platform refuse each write of a resource whose name has a suffix.
func (w *Cluster) Refuse(resource, suffix string) {
	w.Admit = func(written string, o client.Object) error {
		if written == resource && strings.HasSuffix(o.GetName(), suffix) {
			return Denied(resource, o)
		}
		return nil
	}
}

const AffinityConflict = "0/3 nodes are available: 3 node(s) had volume node affinity conflict."

// Strand leaves a validator with a local volume, and a new pod that the scheduler refuses.
func (w *Cluster) Strand(ordinal int32, message string) *corev1.PersistentVolume {
	w.T.Helper()
	volume := w.AddLocalVolume(ordinal, corev1.PersistentVolumeReclaimDelete)
	pod := &corev1.Pod{}
	w.Get(desired.PodName(Name, ordinal), pod)
	w.Must(w.API.Delete(w.T.Context(), pod))
	w.Unplaced[ordinal] = true
	w.Kubernetes()

	w.Get(pod.Name, pod)
	for i := range pod.Status.Conditions {
		pod.Status.Conditions[i].Message = message
	}
	w.Must(w.API.Status().Update(w.T.Context(), pod))
	return volume
}

// SetMachineReady creates or replaces the Node of an ordinal, whose readiness has just changed.
func (w *Cluster) SetMachineReady(ordinal int32, ready corev1.ConditionStatus, taints ...corev1.Taint) {
	w.T.Helper()
	name := fmt.Sprint("machine-", ordinal)
	machine := &corev1.Node{Name: name, Labels: map[string]string{corev1.LabelHostname: name}}
	w.Must(client.IgnoreNotFound(w.API.Delete(w.T.Context(), machine)))
	machine.Spec.Taints = taints
	machine.Status.Conditions = []corev1.NodeCondition{
		{Type: corev1.NodeReady, Status: ready, LastTransitionTime: metav1.NewTime(w.Clock)},
	}
	w.Must(w.API.Create(w.T.Context(), machine))
}

// LimitToNamespace refuses the operator all access to Nodes and PersistentVolumes.
func (w *Cluster) LimitToNamespace() {
	w.Before = func(call string) error {
		if !strings.Contains(call, "v1.Node") && !strings.Contains(call, "v1.PersistentVolume ") {
			return nil
		}
		return apierrors.NewForbidden(corev1.Resource("nodes"), "", errors.New(`User "operator" cannot get resource "nodes"`))
	}
}

func (w *Cluster) StillHas(c *corev1.PersistentVolumeClaim) bool {
	current := &corev1.PersistentVolumeClaim{}
	return w.Get(c.Name, current) && current.UID == c.UID
}

func (w *Cluster) EditGenesisAnnotations(edit func(map[string]string)) {
	w.T.Helper()
	genesis := &corev1.ConfigMap{}
	w.Get(desired.GenesisName(Name), genesis)
	edit(genesis.Annotations)
	w.Must(w.API.Update(w.T.Context(), genesis))
}

// Owned is what an object and what is applied have in common.
type Owned interface {
	GetName() string
	GetOwnerReferences() []metav1.OwnerReference
}
