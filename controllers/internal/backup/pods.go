package backup

import (
	"cmp"
	"fmt"
	"io"
	"net/url"
	"strings"

	"filippo.io/age"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/companion"
)

// The names of the companions.
const (
	writerName   = desired.BackupComponent
	surveyorName = "backup-survey"
	verifierName = "backup-verify"
	// shortVerifierName is for a network whose name is too long for a CronJob with verifierName.
	shortVerifierName = "verify"
)

const (
	// weekly is the default of spec.backup.verify.schedule.
	weekly = "0 3 * * 0"

	recoveryFile  = "recovery.json"
	minHeightFile = "min-height"
	identityDir   = "/etc/posnet/identity"
	stateDir      = "/tmp"
)

// writerMetrics are those that Datadog collects.
var writerMetrics = []string{
	"backup_failing", "backup_gap_blocks", "backup_height", "backup_lag_seconds", "backup_snapshot_age_seconds",
}

// archiveCommand is a companion that runs a command of posnet archive on the backup.
func archiveCommand(in *Input, command string, readOnly bool) companion.Spec {
	at := &in.Network.Spec.Backup.ArchiveLocation
	access := desired.AccessTo(at, readOnly)
	spec := companion.Spec{
		Args:           []string{"archive", command, access.URL},
		Env:            access.Env,
		Volumes:        access.Volumes,
		Mounts:         access.Mounts,
		Files:          map[string]string{},
		ServiceAccount: at.ServiceAccountName,
		Template:       in.Network.Spec.Backup.PodTemplate,
		Stopped:        in.Stopped,
	}
	if _, err := url.Parse(at.Endpoint); err != nil {
		spec.Invalid = "spec.backup.endpoint is not valid: write it like https://s3.example:9000"
	}
	if in.Genesis == "" {
		return spec
	}

	spec.Args = append(spec.Args, "--genesis-hash="+in.Genesis)
	if in.Recovery != "" {
		spec.Files[recoveryFile] = in.Recovery
		spec.Args = append(spec.Args, "--recovery="+companion.FilesDir+"/"+recoveryFile)
	}
	return spec
}

func writerResources() companion.Resources {
	return companion.Resources{
		CPU: resource.MustParse("50m"), Memory: resource.MustParse("128Mi"), MemoryLimit: resource.MustParse("256Mi"),
	}
}

func writer(in *Input) companion.Spec {
	spec := archiveCommand(in, "write", false)
	spec.Name = writerName
	spec.ReadsAPI = true
	spec.Desks = in.Desks
	spec.MetricsPort = "backup-metrics"
	spec.Metrics = writerMetrics
	spec.Resources = writerResources()

	declared := in.Network.Spec.Backup
	spec.Invalid = cmp.Or(spec.Invalid, recipientsMistake(declared.Recipients))
	for _, key := range declared.Recipients {
		spec.Args = append(spec.Args, "--recipient="+key)
	}
	if declared.Unencrypted {
		spec.Args = append(spec.Args, "--unencrypted")
	}
	return spec
}

// recipientsMistake describes why the writer would refuse the keys. It is empty if the writer accepts them. The API server
// checks the form of a key, but not its checksum.
func recipientsMistake(keys []string) string {
	if len(keys) == 0 {
		return ""
	}

	var recipients []age.Recipient
	for i, key := range keys {
		//nolint:staticcheck // owners may have keys that are not post-quantum
		parsed, err := age.ParseRecipients(strings.NewReader(key))
		if err != nil { // a post-quantum key is too long for a message
			return fmt.Sprintf("spec.backup.recipients[%d] has a typing error: copy the key again", i)
		}
		recipients = append(recipients, parsed...)
	}

	if _, err := age.Encrypt(io.Discard, recipients...); err != nil {
		return "either all keys in spec.backup.recipients or none must be post-quantum, which begin with age1pq"
	}
	return ""
}

// surveyor has the access of the writer: a new volume cannot be attached read-only, because it has no file system yet.
func surveyor(in *Input) companion.Spec {
	spec := archiveCommand(in, "status", false)
	spec.Name = surveyorName
	spec.Once = true
	spec.Args = append(spec.Args, "--output=json", "--summary-file="+companion.OutputFile)
	spec.Resources = writerResources()
	return spec
}

func verifier(in *Input) companion.Spec {
	n, declared := in.Network, in.Network.Spec.Backup.Verify
	spec := archiveCommand(in, "verify", true)
	spec.Name = verifierName
	if len(companion.ObjectName(n.Name, spec.Name)) > companion.MaxScheduledName {
		spec.Name = shortVerifierName
	}
	spec.Schedule = cmp.Or(declared.Schedule, weekly)
	spec.Resources = companion.Resources{CPU: resource.MustParse("100m"), Memory: resource.MustParse("128Mi")}
	spec.OwnResources = declared.Resources
	if n.Spec.Backup.ClaimName != "" {
		spec.Beside = writerName
	}

	// The height changes all the time, so each run reads it from the ConfigMap.
	spec.Files[minHeightFile], _, _ = strings.Cut(in.Archived.Value, ":")
	minHeight := &corev1.ConfigMapKeySelector{
		Name:     companion.FilesName(n.Name, spec.Name),
		Key:      minHeightFile,
		Optional: new(true), // it is written after the pod's needs are checked, and mounted as well
	}
	spec.Env = append(spec.Env, corev1.EnvVar{Name: "MIN_HEIGHT", ValueFrom: &corev1.EnvVarSource{ConfigMapKeyRef: minHeight}})
	spec.Args = append(spec.Args, "--min-height=$(MIN_HEIGHT)")
	if declared.Since != "" {
		spec.Args = append(spec.Args, "--since="+declared.Since)
	}

	companion.MountScratch(&spec, "state", stateDir, declared.Storage, desired.VolumeSize(n))
	if declared.IdentitySecret != "" {
		addIdentity(&spec, declared.IdentitySecret)
	}
	return spec
}

func addIdentity(spec *companion.Spec, secret string) {
	source := &corev1.SecretVolumeSource{
		SecretName:  secret,
		Items:       []corev1.KeyToPath{{Key: v1alpha1.IdentityKey, Path: v1alpha1.IdentityKey}},
		DefaultMode: new(int32(0o440)),
	}
	spec.Volumes = append(spec.Volumes, corev1.Volume{Name: "identity", Secret: source})
	spec.Mounts = append(spec.Mounts, corev1.VolumeMount{Name: "identity", MountPath: identityDir, ReadOnly: true})
	spec.Args = append(spec.Args, "--identity="+identityDir+"/"+v1alpha1.IdentityKey)
}
