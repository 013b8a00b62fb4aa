package deliveries

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/companion"
	"github.com/posnet/posnet/internal/service/delivery"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// signingKey is the key of a signing Secret.
const signingKey = "secret"

// The metrics that Datadog collects.
var (
	exportMetrics  = []string{"export_differences", "export_lag_seconds", "export_stuck"}
	webhookMetrics = []string{"follow_lag_seconds", "follow_stuck"}
)

func runExport(ctx context.Context, in *Input, c Cluster, d *target) {
	if in.Genesis != "" {
		d.state = c.Companions.Run(ctx, exporter(in, d))
	}
}

// command is what the companions of exports and webhooks have in common.
func command(in *Input, d *target, name string, from int64) companion.Spec {
	return companion.Spec{
		Name:        d.component(),
		Args:        []string{name, "--genesis-hash=" + in.Genesis, fmt.Sprintf("--from=%d", from)},
		ReadsAPI:    true,
		MetricsPort: string(d.kind) + "-metrics",
		Stopped:     in.Stopped || in.Held,
	}
}

func exporter(in *Input, d *target) companion.Spec {
	x := d.export
	// Without --from, an export that has lost its database could begin again after the first block.
	spec := command(in, d, "export", cmp.Or(x.From, 1))
	spec.ServiceAccount = string(x.ServiceAccountName)
	spec.Template = x.PodTemplate
	spec.Metrics = exportMetrics
	spec.Resources = companion.Resources{
		CPU: resource.MustParse("50m"), Memory: resource.MustParse("64Mi"), MemoryLimit: resource.MustParse("256Mi"),
	}
	companion.AddFlag(&spec, "--schema", cmp.Or(x.Schema, "posnet"))
	companion.AddAccounts(&spec, x.Accounts)

	url := companion.MountSecret(&spec, "database", string(x.DatabaseSecret), databaseKey(x))
	spec.Env = append(spec.Env, corev1.EnvVar{Name: "POSNET_EXPORT_TO_FILE", Value: url})
	if x.CASecret != "" {
		ca := companion.MountSecret(&spec, "ca", string(x.CASecret), v1alpha1.CAKey)
		spec.Env = append(spec.Env,
			corev1.EnvVar{Name: "PGSSLROOTCERT", Value: ca},
			corev1.EnvVar{Name: "PGSSLMODE", Value: "verify-full"})
	}
	return spec
}

func databaseKey(x *v1alpha1.ExportSpec) string { return cmp.Or(x.DatabaseKey, "uri") }

// follower is the companion of a webhook, which begins at from unless its claim has a cursor file. knownLosses
// may be empty.
func follower(in *Input, d *target, from int64, knownLosses string) companion.Spec {
	w, name := d.webhook, objectName(in, d)
	spec := command(in, d, "follow", from)
	spec.ServiceAccount = string(w.ServiceAccountName)
	spec.Template = w.PodTemplate
	spec.Metrics = webhookMetrics
	spec.Resources = companion.Resources{
		CPU: resource.MustParse("10m"), Memory: resource.MustParse("32Mi"), MemoryLimit: resource.MustParse("128Mi"),
	}
	spec.Invalid = webhookMistake(w)
	companion.AddFlag(&spec, "--post", w.URL)
	companion.AddAccounts(&spec, w.Accounts)
	companion.AddFlag(&spec, "--asset", w.Assets...)
	if d.impliedAssets != "" {
		companion.AddFlag(&spec, "--asset", d.impliedAssets)
		if d.impliedAssets != api.AssetPOS { // the field was removed
			spec.Invalid = noAssets
		}
	}
	companion.AddFlag(&spec, "--skip", w.Skip...)

	if w.OnLoss == v1alpha1.OnLossNotify {
		companion.AddFlag(&spec, "--on-loss", "notify")
	}
	if w.Undone > 0 {
		companion.AddFlag(&spec, "--undone", strconv.FormatInt(w.Undone, 10))
	}
	if knownLosses != "" {
		spec.Env = append(spec.Env, corev1.EnvVar{Name: delivery.KnownLossesVariable, Value: companion.Literal(knownLosses)})
	}

	companion.MountClaim(&spec, "position", name)
	companion.AddFlag(&spec, "--cursor-file", companion.DataDir+"/cursor")

	secret := companion.MountSecret(&spec, "signing", signingSecret(in, d), signingKey)
	companion.AddFlag(&spec, "--secret-file", secret)
	if w.CASecret != "" {
		ca := companion.MountSecret(&spec, "ca", string(w.CASecret), v1alpha1.CAKey)
		companion.AddFlag(&spec, "--post-ca-file", ca)
	}
	return spec
}

// webhookMistake describes a field that the API server accepts and posnet follow refuses. It is empty if there is none.
func webhookMistake(w *v1alpha1.WebhookSpec) string {
	if u, err := url.Parse(w.URL); err != nil || u.Hostname() == "" { // err repeats the URL, which may be a secret
		return "its url is not valid: write it like https://erp.example/posnet"
	}
	for _, asset := range w.Assets {
		if _, err := chain.ParseAssetName(asset); err != nil && asset != api.AllAssets {
			return fmt.Sprintf("in its assets, %v", err)
		}
	}
	for _, id := range w.Skip {
		if !delivery.IsEntryID(id) {
			return fmt.Sprintf("%s in its skip is not the id of an entry: write it like 812-3-1-c1571854", id)
		}
	}
	return ""
}
