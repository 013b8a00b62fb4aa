package fakecluster

import corev1 "k8s.io/api/core/v1"

const (
	RetainPolicy = corev1.PersistentVolumeReclaimRetain
	DeletePolicy = corev1.PersistentVolumeReclaimDelete
)
