package preflight

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers/desired"
)

// The kinds of objects to which a pod refers.
const (
	Secret         = "Secret"
	ConfigMap      = "ConfigMap"
	ServiceAccount = "ServiceAccount"
	PriorityClass  = "PriorityClass"
	RuntimeClass   = "RuntimeClass"
	Claim          = "PersistentVolumeClaim"
)

// Reference names an object in the namespace of the pods, or of the cluster.
type Reference struct {
	Kind, Name string
}

// content is what a pod expects in an object.
type content int

const (
	anything content = iota
	tokens
	validatorKeys
	registryLogin
)

// need is an object without which a pod does not start.
type need struct {
	Reference
	key     string // an entry that its data must have; empty if none
	content content
}

// templateNeeds lists all that a new pod needs.
func templateNeeds(pod *corev1.PodSpec) []need {
	needs := volumeNeeds(pod)
	for _, c := range slices.Concat(pod.InitContainers, pod.Containers) {
		needs = append(needs, envNeeds(&c)...)
	}

	pulls := slices.ContainsFunc(pod.Containers, func(c corev1.Container) bool { return c.ImagePullPolicy != corev1.PullNever })
	if pulls {
		for _, secret := range pod.ImagePullSecrets {
			needs = append(needs, need{Reference: Reference{Secret, secret.Name}, content: registryLogin})
		}
	}

	needs = append(needs,
		need{Reference: Reference{ServiceAccount, pod.ServiceAccountName}},
		need{Reference: Reference{PriorityClass, pod.PriorityClassName}},
	)
	if class := pod.RuntimeClassName; class != nil {
		needs = append(needs, need{Reference: Reference{RuntimeClass, *class}})
	}
	for _, v := range pod.Volumes {
		if source := v.PersistentVolumeClaim; source != nil {
			needs = append(needs, need{Reference: Reference{Claim, source.ClaimName}})
		}
	}
	return slices.DeleteFunc(needs, func(n need) bool { return n.Name == "" })
}

func volumeNeeds(pod *corev1.PodSpec) (needs []need) {
	add := func(object Reference, items []corev1.KeyToPath) {
		needs = append(needs, need{Reference: object})
		for _, item := range items {
			needs = append(needs, need{Reference: object, key: item.Key})
		}
	}
	for _, v := range pod.Volumes {
		if source := v.Secret; source != nil && required(source.Optional) {
			add(Reference{Secret, source.SecretName}, source.Items)
		}
		if source := v.ConfigMap; source != nil && required(source.Optional) {
			add(Reference{ConfigMap, source.Name}, source.Items)
		}
	}

	if name := desired.TokenSecretOf(pod); name != "" {
		needs = append(needs, need{Reference: Reference{Secret, name}, key: desired.TokenKey, content: tokens})
	}
	if name := desired.KeysSecretOf(pod); name != "" {
		needs = append(needs, need{Reference: Reference{Secret, name}, content: validatorKeys})
	}
	return needs
}

func envNeeds(c *corev1.Container) (needs []need) {
	for _, from := range c.EnvFrom {
		if ref := from.SecretRef; ref != nil && required(ref.Optional) {
			needs = append(needs, need{Reference: Reference{Secret, ref.Name}})
		}
		if ref := from.ConfigMapRef; ref != nil && required(ref.Optional) {
			needs = append(needs, need{Reference: Reference{ConfigMap, ref.Name}})
		}
	}
	for _, variable := range c.Env {
		if variable.ValueFrom == nil {
			continue
		}
		if ref := variable.ValueFrom.SecretKeyRef; ref != nil && required(ref.Optional) {
			needs = append(needs, need{Reference: Reference{Secret, ref.Name}, key: ref.Key})
		}
		if ref := variable.ValueFrom.ConfigMapKeyRef; ref != nil && required(ref.Optional) {
			needs = append(needs, need{Reference: Reference{ConfigMap, ref.Name}, key: ref.Key})
		}
	}
	return needs
}

func required(optional *bool) bool { return optional == nil || !*optional }
