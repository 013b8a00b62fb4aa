package fakecluster

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/posnet/posnet/controllers/desired"
)

// Volume is the claim of a validator.
func (w *Cluster) Volume(ordinal int32) *corev1.PersistentVolumeClaim {
	w.T.Helper()
	c := &corev1.PersistentVolumeClaim{}
	if !w.Get(desired.ClaimName(Name, ordinal), c) {
		w.T.Fatalf("validator %d has no volume claim", ordinal)
	}
	return c
}

func (w *Cluster) ClaimAt(ordinal int32) *corev1.PersistentVolumeClaim {
	w.T.Helper()
	c := &corev1.PersistentVolumeClaim{}
	if !w.Get(desired.ClaimName(Name, ordinal), c) {
		w.T.Fatalf("validator %d has no volume claim", ordinal)
	}
	return c
}

// AddLocalVolume gives the claim of a validator a PersistentVolume on its machine.
func (w *Cluster) AddLocalVolume(ordinal int32, reclaim corev1.PersistentVolumeReclaimPolicy) *corev1.PersistentVolume {
	w.T.Helper()
	c, pod := w.ClaimAt(ordinal), &corev1.Pod{}
	w.Get(desired.PodName(Name, ordinal), pod)
	onMachine := corev1.NodeSelectorRequirement{
		Key: corev1.LabelHostname, Operator: corev1.NodeSelectorOpIn, Values: []string{pod.Spec.NodeName},
	}
	volume := &corev1.PersistentVolume{
		Name: "pv-" + c.Name,
		Spec: corev1.PersistentVolumeSpec{
			PersistentVolumeReclaimPolicy: reclaim,
			ClaimRef:                      &corev1.ObjectReference{Namespace: c.Namespace, Name: c.Name, UID: c.UID},
			NodeAffinity: &corev1.VolumeNodeAffinity{Required: &corev1.NodeSelector{
				NodeSelectorTerms: []corev1.NodeSelectorTerm{{MatchExpressions: []corev1.NodeSelectorRequirement{onMachine}}},
			}},
		},
	}
	w.Must(w.API.Create(w.T.Context(), volume))
	volume.Status.Phase = corev1.VolumeBound
	w.Must(w.API.Status().Update(w.T.Context(), volume))
	c.Spec.VolumeName = volume.Name
	w.Must(w.API.Update(w.T.Context(), c))
	return volume
}

// UserClaim is a claim as a user writes it.
func UserClaim(ordinal int32, size string) *corev1.PersistentVolumeClaim {
	return &corev1.PersistentVolumeClaim{
		Namespace: Namespace, Name: desired.ClaimName(Name, ordinal),
		Spec: corev1.PersistentVolumeClaimSpec{
			AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOncePod},
			Resources:   corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: resource.MustParse(size)}},
		},
	}
}
