package desired

import (
	"cmp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"

	"github.com/posnet/posnet/api/v1alpha1"
)

// RestoreContainer is the name of the init container that fills an empty volume from an archive.
const RestoreContainer = "restore"

const (
	// RestoreAnnotation on the genesis ConfigMap records that spec.restore has been used.
	RestoreAnnotation = v1alpha1.Group + "/restore"
	// HoldAnnotation on the genesis ConfigMap records that clients and companions wait after a restore.
	HoldAnnotation = v1alpha1.Group + "/hold"
)

const (
	identityVolume = "archive-identity"
	identityDir    = "/etc/posnet/archive-identity"
)

// Restores reports whether pods of this spec fill an empty volume from an archive.
func Restores(pod *corev1.PodSpec) bool {
	return slices.ContainsFunc(pod.InitContainers, func(c corev1.Container) bool { return c.Name == RestoreContainer })
}

// restoreInputs is what the owner has chosen about the init container.
type restoreInputs struct {
	Spec *v1alpha1.RestoreSpec `json:"spec"`
	// Records is the key of the recovery records in the live settings; empty if there are none.
	Records string `json:"records,omitempty"`
}

// restoreInputsOf is nil unless the pods restore.
func restoreInputsOf(in Input) *restoreInputs {
	if !in.Restore {
		return nil
	}
	inputs := &restoreInputs{Spec: in.Network.Spec.Restore}
	switch {
	case in.Recovery != "" || in.Network.Spec.Recovery != nil: // until the file is there, no pod restores the old branch
		inputs.Records = RecoveryKey
	case in.InvitedRecovery != "":
		inputs.Records = InvitedRecoveryKey
	}
	return inputs
}

// restoreTemplate is empty unless the pods restore. Its default is no part of [restoreInputs], so that an upgrade of
// the operator interrupts no restore.
func restoreTemplate(in Input) v1alpha1.RestoreTemplate {
	if !in.Restore {
		return v1alpha1.RestoreTemplate{}
	}
	return RestoreTemplateOf(in.Network)
}

// RestoreTemplateOf is what a pod needs to reach the archive of spec.restore, which must be set.
func RestoreTemplateOf(n *v1alpha1.PoSNetwork) v1alpha1.RestoreTemplate {
	switch restore, backup := n.Spec.Restore, n.Spec.Backup; {
	case restore.PodTemplate != nil:
		return *restore.PodTemplate
	case backup != nil && backup.PodTemplate != nil && backup.Endpoint == restore.Endpoint:
		writer := backup.PodTemplate
		return v1alpha1.RestoreTemplate{Labels: writer.Labels, Annotations: writer.Annotations, Env: writer.Env}
	}
	return v1alpha1.RestoreTemplate{}
}

// addRestore adds the init container to a pod, after those that install keys. Only it mounts the identity and the archive.
func addRestore(in Input, pod *corev1.PodSpec) {
	inputs := restoreInputsOf(in)
	if inputs == nil {
		return
	}
	spec := inputs.Spec
	access := AccessTo(&spec.ArchiveLocation, true)

	c := container(in, RestoreContainer, "/usr/local/bin/posnet", "archive", "restore", access.URL,
		"--genesis-hash="+spec.GenesisHash, "--data-dir="+dataDir, "--if-empty")
	OverrideResources(c.Resources, spec.Resources)
	c.Env = access.Env
	for _, v := range restoreTemplate(in).Env {
		if !slices.ContainsFunc(c.Env, func(own corev1.EnvVar) bool { return own.Name == v.Name }) {
			literal := strings.ReplaceAll(v.Value, "$", "$$") // Kubernetes would expand $(NAME)
			c.Env = append(c.Env, corev1.EnvVar{Name: v.Name, Value: literal})
		}
	}
	c.VolumeMounts = append([]corev1.VolumeMount{{Name: dataVolume, MountPath: volumeDir}}, access.Mounts...)
	pod.Volumes = append(pod.Volumes, access.Volumes...)

	if spec.IdentitySecret != "" {
		key := corev1.KeyToPath{Key: v1alpha1.IdentityKey, Path: v1alpha1.IdentityKey}
		pod.Volumes = append(pod.Volumes, secretVolume(identityVolume, spec.IdentitySecret, key))
		c.VolumeMounts = append(c.VolumeMounts, corev1.VolumeMount{Name: identityVolume, MountPath: identityDir, ReadOnly: true})
		c.Args = append(c.Args, "--identity="+identityDir+"/"+key.Path)
	}
	if inputs.Records != "" {
		c.VolumeMounts = append(c.VolumeMounts, corev1.VolumeMount{Name: "live", MountPath: liveDir, ReadOnly: true})
		c.Args = append(c.Args, "--recovery="+liveDir+"/"+inputs.Records)
	}
	if spec.Since != "" {
		c.Args = append(c.Args, "--since="+spec.Since)
	}
	if spec.Before != "" {
		c.Args = append(c.Args, "--before="+spec.Before)
	}
	if spec.TrustHash != "" {
		c.Args = append(c.Args, "--trust-hash="+spec.TrustHash)
	}

	pod.InitContainers = append(pod.InitContainers, c)
	pod.ServiceAccountName = cmp.Or(spec.ServiceAccountName, pod.ServiceAccountName)
}

// restoreEgress lets the pods reach the bucket while they restore.
func restoreEgress(in Input) []networkingv1.NetworkPolicyEgressRule {
	if !in.Restore || in.Network.Spec.Restore.ClaimName != "" {
		return nil
	}
	return []networkingv1.NetworkPolicyEgressRule{outsideEgress()}
}
