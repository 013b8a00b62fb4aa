// Package desks runs the approval desks that a network declares, and reports whether each serves.
//
// Each is a companion, "desk-NAME", with a Service. It keeps its requests on a volume claim, and reads the tokens of its
// users from a Secret: see [companion.Data]. The status has all that a reconcile needs of the previous one. After a
// restore, a further pod first brings its records back. Nothing here affects any other condition than DesksReady.
package desks

import (
	"cmp"
	"context"
	"encoding/hex"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/companion"
)

// port is that of a desk's pod and Service.
const port = 8060

// dataDirFlag names the directory of a desk on its volume.
const dataDirFlag = "--data-dir=" + companion.DataDir + "/desk"

// Input is what the operator has found about a network.
type Input struct {
	// Network has the status of the last reconcile.
	Network *v1alpha1.PoSNetwork
	// Genesis is the hash of its genesis; empty before there is one.
	Genesis string
	// Stopped means that the network is stopped, and that its last pod has ended.
	Stopped bool
	// Held says why no desk may run after a restore; empty if they may.
	Held string
	// AheadOfChain means that the chain lacks version 4 of the protocol, and that the nodes' image may support it. A desk
	// with such an image takes no new request, so an existing one keeps its image.
	AheadOfChain bool
	Now          time.Time
}

// Result is for the status of a network.
type Result struct {
	// Condition is DesksReady, without its times; nil if the spec has no desk.
	Condition *metav1.Condition
	Desks     []v1alpha1.DeskStatus
	// NewSecrets are the names of the token Secrets that were just created.
	NewSecrets []string
}

// Component is the name of a desk's companion.
func Component(desk string) string { return "desk-" + desk }

func objectName(in *Input, desk *v1alpha1.DeskSpec) string {
	return companion.ObjectName(in.Network.Name, Component(desk.Name))
}

// Sync runs the desks that the spec asks for.
func Sync(ctx context.Context, in Input, runner *companion.Runner, objects companion.Objects) (result Result) {
	for _, desk := range in.Network.Spec.Desks {
		data := companion.Data{
			Objects: objects, Network: in.Network, Genesis: in.Genesis, Name: Component(desk.Name), Holds: "requests",
			Storage: desk.Storage,
		}
		created, secretErr := ensureTokens(ctx, data, &desk)
		if created != "" {
			result.NewSecrets = append(result.NewSecrets, created)
		}

		state, awaitsRecords := run(ctx, &in, runner, data, &desk)
		result.Desks = append(result.Desks, status(&in, &desk, state.With(secretErr), awaitsRecords))
	}
	result.Condition = condition(result.Desks)
	return result
}

// ensureTokens creates the Secret with a first token, unless the spec names one.
func ensureTokens(ctx context.Context, data companion.Data, desk *v1alpha1.DeskSpec) (created string, err error) {
	if desk.TokenSecret != "" {
		return "", nil
	}
	return data.EnsureSecret(ctx, desired.TokenKey, func(random []byte) string { return hex.EncodeToString(random) + "\n" })
}

// run applies the objects of a desk. Its state is Ready only if the desk serves.
func run(
	ctx context.Context, in *Input, runner *companion.Runner, data companion.Data, desk *v1alpha1.DeskSpec,
) (state companion.State, awaitsRecords bool) {
	if in.Genesis == "" {
		return companion.State{Waits: companion.AwaitsGenesis}, false
	}
	var annotations map[string]string
	if in.Held != "" && in.Network.Spec.Restore != nil {
		annotations = map[string]string{AwaitsRecordsAnnotation: "true"}
	}
	claim, state := data.Claim(ctx, runner, annotations)
	if claim == nil {
		return state, annotations != nil || awaitedRecords(in, desk.Name)
	}

	spec := server(in, desk)
	awaitsRecords = claim.Annotations[AwaitsRecordsAnnotation] != ""
	spec.Stopped = spec.Stopped || awaitsRecords
	state, usable := data.Run(ctx, runner, spec, claim)
	switch {
	case awaitsRecords && usable:
		records := restoreRecords(ctx, in, runner, desk, claim)
		records.Problem = cmp.Or(state.Problem, records.Problem)
		return records, true
	case !state.Ready:
		return state, awaitsRecords
	}
	return withCertificate(ctx, data.Objects, desk.Ingress, state), false
}

// Readable are the desks of a network, as the writer of its backup reaches them.
func Readable(n *v1alpha1.PoSNetwork) (all []companion.Desk) {
	in := &Input{Network: n}
	for _, desk := range n.Spec.Desks {
		all = append(all, companion.Desk{Name: desk.Name, URL: serviceURL(in, &desk), TokenSecret: tokenSecret(in, &desk)})
	}
	return all
}

func tokenSecret(in *Input, desk *v1alpha1.DeskSpec) string {
	return cmp.Or(string(desk.TokenSecret), objectName(in, desk))
}

// server is the companion of a desk.
func server(in *Input, desk *v1alpha1.DeskSpec) companion.Spec {
	spec := companion.Spec{
		Name: Component(desk.Name),
		Args: []string{
			"desk",
			fmt.Sprintf("--listen=:%d", port),
			dataDirFlag,
			"--genesis-hash=" + in.Genesis,
		},
		Rereads: true,
		Resources: companion.Resources{
			CPU: resource.MustParse("50m"), Memory: resource.MustParse("64Mi"), MemoryLimit: resource.MustParse("512Mi"),
		},
		Template:    desk.PodTemplate,
		ReadsAPI:    true,
		Submits:     true,
		MetricsPort: "desk-metrics",
		Metrics:     []string{"desk_chat_failing", "desk_disk_unwritable"},
		Port:        port,
		Ingress:     desk.Ingress,
		Stopped:     in.Stopped || in.Held != "",
		KeepsImage:  in.AheadOfChain,
	}
	if desk.Service != nil {
		spec.ServiceAnnotations = desk.Service.Annotations
	}
	companion.AddAccounts(&spec, desk.Accounts)
	companion.MountClaim(&spec, "requests", objectName(in, desk))

	tokens := companion.MountSecret(&spec, "tokens", tokenSecret(in, desk), desired.TokenKey)
	companion.AddFlag(&spec, "--token-file", tokens)
	if desk.AddressBookConfigMap != "" {
		book := companion.MountConfigMap(&spec, "address-book", string(desk.AddressBookConfigMap), v1alpha1.AddressBookKey)
		companion.AddFlag(&spec, "--address-book", book)
	}
	if desk.Webhook != nil {
		addWebhook(&spec, in, desk)
	}
	return spec
}

// addWebhook needs no rule of the NetworkPolicy, which lets every companion reach all of TCP.
func addWebhook(spec *companion.Spec, in *Input, desk *v1alpha1.DeskSpec) {
	file := companion.MountSecret(spec, "webhook", string(desk.Webhook.URLSecret), v1alpha1.WebhookURLKey)
	companion.AddFlag(spec, "--webhook-url-file", file)
	if desk.Webhook.Format != "" {
		companion.AddFlag(spec, "--webhook-format", strings.ToLower(desk.Webhook.Format))
	}
	if desk.Ingress != nil || desk.URL != "" {
		companion.AddFlag(spec, "--public-url", url(in, desk))
	}
}

// withCertificate makes a desk wait for the Secret of its Ingress, which an issuer may be about to write. ingress may
// be nil.
func withCertificate(
	ctx context.Context, objects companion.Objects, ingress *v1alpha1.IngressSpec, state companion.State,
) companion.State {
	if ingress == nil || ingress.TLSSecretName == "" {
		return state
	}

	found, err := objects.Get(ctx, ingress.TLSSecretName, &corev1.Secret{})
	switch {
	case err != nil:
		state.Problem = err.Error()
	case !found:
		state.Ready = false
		state.Waits = fmt.Sprintf("Secret %s does not exist, so the Ingress has no certificate for %s: "+
			"create it, or correct spec.desks[].ingress.tlsSecretName", ingress.TLSSecretName, ingress.Host)
	}
	return state
}
