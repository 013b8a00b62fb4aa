package companion

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/pkg/program/termination"
)

const (
	// DataDir is where [MountClaim] mounts a claim.
	DataDir = "/var/lib/posnet"
	// mountsDir and configMapsDir have a directory for each Secret and each ConfigMap of the owner.
	mountsDir     = "/etc/posnet/secrets"
	configMapsDir = "/etc/posnet/config-maps"

	// maxError is how much of a program's error a message has, in bytes. The rest of the message must fit in the status.
	maxError = 600
)

// AddFlag adds a flag with texts of the owner. It leaves out a flag without values.
func AddFlag[T ~string](spec *Spec, flag string, values ...T) {
	texts := make([]string, len(values))
	for i, value := range values {
		texts[i] = Literal(string(value))
	}
	if len(texts) > 0 {
		spec.Args = append(spec.Args, flag+"="+strings.Join(texts, ","))
	}
}

// AddAccounts adds the flag --accounts. The API server checks the form of an address, but not its checksum.
func AddAccounts(spec *Spec, accounts []v1alpha1.AccountAddress) {
	for _, account := range accounts {
		if _, err := chain.ParseAddress(string(account)); err != nil {
			spec.Invalid = fmt.Sprintf("%s in its accounts has a typing error: copy the address again", account)
		}
	}
	AddFlag(spec, "--accounts", accounts...)
}

// MountSecret mounts one key of a Secret and no other, such as the private key beside an authority. It returns the path.
func MountSecret(spec *Spec, volume, secret, key string) string {
	source := &corev1.SecretVolumeSource{
		SecretName:  secret,
		Items:       []corev1.KeyToPath{{Key: key, Path: key}},
		DefaultMode: new(int32(0o440)),
	}
	return mountObject(spec, volume, mountsDir, corev1.VolumeSource{Secret: source}) + "/" + key
}

// MountConfigMap mounts one key of a ConfigMap. It returns the path.
func MountConfigMap(spec *Spec, volume, configMap, key string) string {
	source := &corev1.ConfigMapVolumeSource{
		Name:        configMap,
		Items:       []corev1.KeyToPath{{Key: key, Path: key}},
		DefaultMode: new(int32(0o444)),
	}
	return mountObject(spec, volume, configMapsDir, corev1.VolumeSource{ConfigMap: source}) + "/" + key
}

func mountObject(spec *Spec, volume, parent string, source corev1.VolumeSource) (dir string) {
	dir = parent + "/" + volume
	spec.Volumes = append(spec.Volumes, corev1.Volume{Name: volume, VolumeSource: source})
	spec.Mounts = append(spec.Mounts, corev1.VolumeMount{Name: volume, MountPath: dir, ReadOnly: true})
	return dir
}

// MountClaim mounts a volume claim at [DataDir], for writing.
func MountClaim(spec *Spec, volume, claim string) {
	source := corev1.VolumeSource{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: claim}}
	spec.Volumes = append(spec.Volumes, corev1.Volume{Name: volume, VolumeSource: source})
	spec.Mounts = append(spec.Mounts, corev1.VolumeMount{Name: volume, MountPath: DataDir})
}

// MountScratch mounts an empty volume that is deleted with the pod. If storage is nil, it is on the disk of the machine.
func MountScratch(spec *Spec, volume, dir string, storage *v1alpha1.CompanionStorage, defaultSize resource.Quantity) {
	source := corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}}
	if storage != nil {
		size := corev1.ResourceList{corev1.ResourceStorage: *cmp.Or(storage.Size, &defaultSize)}
		claim := &corev1.PersistentVolumeClaimTemplate{Spec: corev1.PersistentVolumeClaimSpec{
			AccessModes:      []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
			StorageClassName: storage.StorageClassName,
			Resources:        corev1.VolumeResourceRequirements{Requests: size},
		}}
		source = corev1.VolumeSource{Ephemeral: &corev1.EphemeralVolumeSource{VolumeClaimTemplate: claim}}
	}
	spec.Volumes = append(spec.Volumes, corev1.Volume{Name: volume, VolumeSource: source})
	spec.Mounts = append(spec.Mounts, corev1.VolumeMount{Name: volume, MountPath: dir})
}

// flagName matches the name of a flag or a variable in an error.
var flagName = regexp.MustCompile(`--[a-z][-a-z]*|\b[A-Z][A-Z_]+\b`)

// WithFields rewrites the error of a program for the owner of a network, who sets fields and not flags. fields has the
// field below path for each flag and variable. The result is one line of limited length.
func WithFields(message, path string, fields map[string]string) string {
	message = flagName.ReplaceAllStringFunc(OneLine(message), func(flag string) string {
		if field, known := fields[flag]; known {
			return path + field
		}
		return flag
	})
	return clip(strings.TrimPrefix(message, "posnet: "))
}

// ProblemWithFields is [WithFields] for the Problem of a state. It has no remedy that only suits a command line.
func (s State) ProblemWithFields(path string, fields map[string]string) string {
	if s.Reason.Code == termination.UnknownUsage {
		return clip(s.Problem) // the image is too old, and no field has to change
	}
	return WithFields(cmp.Or(s.Reason.Cause, s.Problem), path, fields)
}

// OneLine joins the lines of an error, without those that repeat the one before. A database driver writes one for each attempt.
func OneLine(message string) string {
	lines := slices.Compact(strings.Split(message, "\n"))
	return strings.Join(strings.Fields(strings.Join(lines, " ")), " ")
}

func clip(message string) string {
	if len(message) <= maxError {
		return message
	}
	return strings.ToValidUTF8(message[:maxError], "") + "…"
}
