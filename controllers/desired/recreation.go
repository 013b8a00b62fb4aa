package desired

import (
	"encoding/json"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/posnet/posnet/api/v1alpha1"
)

const carriedKey = "statefulset.json"

// CarriedName is the ConfigMap that exists while the StatefulSet is recreated.
func CarriedName(name string) string { return name + "-statefulset" }

// Carried is what a StatefulSet that is recreated passes on to the new one.
type Carried struct {
	UID         types.UID         `json:"uid"` // of the old StatefulSet
	Replicas    int32             `json:"replicas"`
	Labels      map[string]string `json:"labels"`
	Annotations map[string]string `json:"annotations"`
	// Revision is the ControllerRevision with the pod template. With the template itself in a ConfigMap, whoever may
	// write ConfigMaps could have the operator start any pod.
	Revision string `json:"revision"`
}

// Carry takes a StatefulSet whose status describes its current spec.
func Carry(set *appsv1.StatefulSet) Carried {
	return Carried{
		UID: set.UID, Replicas: *set.Spec.Replicas, Labels: set.Labels, Annotations: set.Annotations, Revision: set.Status.UpdateRevision,
	}
}

// ConfigMap stores what is carried.
func (c Carried) ConfigMap(n *v1alpha1.PoSNetwork) *corev1.ConfigMap {
	return &corev1.ConfigMap{
		APIVersion: "v1", Kind: "ConfigMap",
		ObjectMeta: ownedMeta(n, CarriedName(n.Name)),
		Data:       map[string]string{carriedKey: encode(json.Marshal, c)},
	}
}

// CarriedIn is the reverse of [Carried.ConfigMap]; ok is false if the content is damaged.
func CarriedIn(stored *corev1.ConfigMap) (c Carried, ok bool) {
	err := json.Unmarshal([]byte(stored.Data[carriedKey]), &c)
	return c, err == nil && c.Revision != ""
}

// StandIn is the old StatefulSet with the template of its revision. No controller has observed its generation, so no
// rollout is decided on it.
func (c Carried) StandIn(n *v1alpha1.PoSNetwork, template *corev1.PodTemplateSpec) *appsv1.StatefulSet {
	return &appsv1.StatefulSet{
		Name: n.Name, Namespace: n.Namespace, UID: c.UID, Generation: 1, Labels: c.Labels, Annotations: c.Annotations,
		Spec: appsv1.StatefulSetSpec{
			Replicas:       &c.Replicas,
			Template:       *template,
			UpdateStrategy: appsv1.StatefulSetUpdateStrategy{Type: appsv1.OnDeleteStatefulSetStrategyType},
		},
		Status: appsv1.StatefulSetStatus{UpdateRevision: c.Revision},
	}
}
