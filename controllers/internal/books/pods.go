package books

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/companion"
)

const (
	// mountsDir has a directory for each Secret of the owner.
	mountsDir = "/etc/posnet/secrets"
	cursorDir = "/var/lib/posnet"
	// signingKey is the key of a signing Secret.
	signingKey = "secret"
)

// The metrics that Datadog collects.
var (
	exportMetrics  = []string{"export_differences", "export_lag_seconds", "export_stuck"}
	webhookMetrics = []string{"follow_lag_seconds", "follow_stuck"}
)

func runExport(ctx context.Context, in *Input, c Cluster, e *entry) {
	if in.Genesis != "" {
		e.state = c.Companions.Run(ctx, exporter(in, e))
	}
}

// command is what the companions of exports and webhooks have in common.
func command(in *Input, e *entry, name string, from int64) companion.Spec {
	return companion.Spec{
		Name:        e.component(),
		Args:        []string{name, "--genesis-hash=" + in.Genesis, fmt.Sprintf("--from=%d", from)},
		ReadsAPI:    true,
		MetricsPort: string(e.kind) + "-metrics",
		Stopped:     in.Stopped,
	}
}

func exporter(in *Input, e *entry) companion.Spec {
	x := e.export
	spec := command(in, e, "export", cmp.Or(x.From, 1)) // without it, books that are lost could open late
	spec.ServiceAccount = string(x.ServiceAccountName)
	spec.Template = x.PodTemplate
	spec.Metrics = exportMetrics
	spec.Resources = companion.Resources{
		CPU: resource.MustParse("50m"), Memory: resource.MustParse("64Mi"), MemoryLimit: resource.MustParse("256Mi"),
	}
	addFlag(&spec, "--schema", cmp.Or(x.Schema, "posnet"))
	addFlag(&spec, "--accounts", x.Accounts...)

	url := mountKey(&spec, "database", string(x.DatabaseSecret), databaseKey(x))
	spec.Env = append(spec.Env, corev1.EnvVar{Name: "POSNET_EXPORT_TO_FILE", Value: url})
	if x.CASecret != "" {
		ca := mountKey(&spec, "ca", string(x.CASecret), v1alpha1.CAKey)
		spec.Env = append(spec.Env,
			corev1.EnvVar{Name: "PGSSLROOTCERT", Value: ca},
			corev1.EnvVar{Name: "PGSSLMODE", Value: "verify-full"})
	}
	return spec
}

func databaseKey(x *v1alpha1.ExportSpec) string { return cmp.Or(x.DatabaseKey, "uri") }

// follower is the companion of a webhook, which begins at from unless its claim has a cursor file.
func follower(in *Input, e *entry, from int64) companion.Spec {
	w, name := e.webhook, objectName(in, e)
	spec := command(in, e, "follow", from)
	spec.ServiceAccount = string(w.ServiceAccountName)
	spec.Template = w.PodTemplate
	spec.Metrics = webhookMetrics
	spec.Resources = companion.Resources{
		CPU: resource.MustParse("10m"), Memory: resource.MustParse("32Mi"), MemoryLimit: resource.MustParse("128Mi"),
	}
	addFlag(&spec, "--post", w.URL)
	addFlag(&spec, "--accounts", w.Accounts...)
	addFlag(&spec, "--asset", w.Assets...)
	addFlag(&spec, "--skip", w.Skip...)

	claim := corev1.VolumeSource{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: name}}
	spec.Volumes = append(spec.Volumes, corev1.Volume{Name: "position", VolumeSource: claim})
	spec.Mounts = append(spec.Mounts, corev1.VolumeMount{Name: "position", MountPath: cursorDir})
	addFlag(&spec, "--cursor-file", cursorDir+"/cursor")

	secret := mountKey(&spec, "signing", cmp.Or(string(w.SigningSecret), name), signingKey)
	addFlag(&spec, "--secret-file", secret)
	if w.CASecret != "" {
		ca := mountKey(&spec, "ca", string(w.CASecret), v1alpha1.CAKey)
		addFlag(&spec, "--post-ca-file", ca)
	}
	return spec
}

// addFlag leaves out a flag without values.
func addFlag[T ~string](spec *companion.Spec, flag string, values ...T) {
	texts := make([]string, len(values))
	for i, value := range values {
		texts[i] = companion.Literal(string(value))
	}
	if len(texts) > 0 {
		spec.Args = append(spec.Args, flag+"="+strings.Join(texts, ","))
	}
}

// mountKey mounts one key of a Secret and no other, such as the private key beside an authority. It returns the path.
func mountKey(spec *companion.Spec, volume, secret, key string) string {
	source := &corev1.SecretVolumeSource{
		SecretName:  secret,
		Items:       []corev1.KeyToPath{{Key: key, Path: key}},
		DefaultMode: new(int32(0o440)),
	}
	dir := mountsDir + "/" + volume
	spec.Volumes = append(spec.Volumes, corev1.Volume{Name: volume, VolumeSource: corev1.VolumeSource{Secret: source}})
	spec.Mounts = append(spec.Mounts, corev1.VolumeMount{Name: volume, MountPath: dir, ReadOnly: true})
	return dir + "/" + key
}
