package desired

import (
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
)

// Where a container finds the claim and the certificate authority of an archive.
const (
	archiveVolume   = "archive"
	archiveDir      = "/var/lib/posnet-archive"
	archiveCAVolume = "archive-ca"
	archiveCADir    = "/etc/posnet-archive-ca"
)

// ArchiveAccess is what a container needs to reach an archive, apart from its pod's ServiceAccount.
type ArchiveAccess struct {
	URL     string // the argument of posnet archive
	Env     []corev1.EnvVar
	Volumes []corev1.Volume
	Mounts  []corev1.VolumeMount
}

// AccessTo returns the access to a location. readOnly applies to a claim: the rights in a bucket are those of the credentials.
func AccessTo(at *v1alpha1.ArchiveLocation, readOnly bool) ArchiveAccess {
	if at.ClaimName != "" {
		claim := &corev1.PersistentVolumeClaimVolumeSource{ClaimName: at.ClaimName, ReadOnly: readOnly}
		return ArchiveAccess{
			URL:     strings.TrimSuffix(archiveDir+"/"+strings.Trim(at.URL, "/"), "/"),
			Volumes: []corev1.Volume{{Name: archiveVolume, PersistentVolumeClaim: claim}},
			Mounts:  []corev1.VolumeMount{{Name: archiveVolume, MountPath: archiveDir, ReadOnly: readOnly}},
		}
	}

	access := ArchiveAccess{URL: at.URL}
	access.set("AWS_ENDPOINT_URL", at.Endpoint)
	access.set("AWS_REGION", at.Region)
	access.set("AWS_EC2_METADATA_DISABLED", "true") // the author of a PoSNetwork must not get the role of the machine
	if at.CredentialsSecret != "" {
		access.setFromSecret("AWS_ACCESS_KEY_ID", at.CredentialsSecret, false)
		access.setFromSecret("AWS_SECRET_ACCESS_KEY", at.CredentialsSecret, false)
		access.setFromSecret("AWS_SESSION_TOKEN", at.CredentialsSecret, true)
	}
	if at.CAConfigMap != "" {
		access.addCA(at.CAConfigMap)
	}
	return access
}

// set leaves out an empty value.
func (a *ArchiveAccess) set(name, value string) {
	if value != "" {
		a.Env = append(a.Env, corev1.EnvVar{Name: name, Value: value})
	}
}

// setFromSecret takes a variable from the key of the same name.
func (a *ArchiveAccess) setFromSecret(name, secret string, optional bool) {
	key := &corev1.SecretKeySelector{Name: secret, Key: name}
	if optional {
		key.Optional = new(true)
	}
	a.Env = append(a.Env, corev1.EnvVar{Name: name, ValueFrom: &corev1.EnvVarSource{SecretKeyRef: key}})
}

func (a *ArchiveAccess) addCA(configMap string) {
	source := &corev1.ConfigMapVolumeSource{
		Name:        configMap,
		Items:       []corev1.KeyToPath{{Key: v1alpha1.CAKey, Path: v1alpha1.CAKey}},
		DefaultMode: new(int32(0o444)),
	}
	a.Volumes = append(a.Volumes, corev1.Volume{Name: archiveCAVolume, ConfigMap: source})
	a.Mounts = append(a.Mounts, corev1.VolumeMount{Name: archiveCAVolume, MountPath: archiveCADir, ReadOnly: true})
	a.set("AWS_CA_BUNDLE", archiveCADir+"/"+v1alpha1.CAKey)
}
