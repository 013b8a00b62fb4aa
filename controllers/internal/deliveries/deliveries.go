// Package deliveries runs the exports and the webhooks that a network declares, and reports their progress.
//
// A delivery is an export or a webhook. Each is a companion, "export-NAME" or "webhook-NAME". An export keeps its
// position in its database, and a webhook on a volume claim. That claim and the signing Secret are its
// [companion.Data]. Nothing here affects any other condition than BooksCurrent.
package deliveries

import (
	"context"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/companion"
	"github.com/posnet/posnet/controllers/parallel"
	"github.com/posnet/posnet/internal/service/delivery"
	"github.com/posnet/posnet/node/httpapi/api"
)

// askTimeout is how long a pod may take to answer. All are asked at once, and a missed answer changes no state.
const askTimeout = time.Second

// Input is what the operator has found about a network.
type Input struct {
	// Network has the status of the last reconcile.
	Network *v1alpha1.PoSNetwork
	// Genesis is the hash of its genesis; empty before there is one.
	Genesis string
	// Height is that of the most advanced node; 0 if none answers.
	Height int64
	// FirstHeight is the oldest block that a pod has; 0 if that is unknown.
	FirstHeight int64
	// Losses are those that the most advanced node lists.
	Losses api.Losses
	// Restoring means that the chain is being restored from a backup, and does not run yet.
	Restoring bool
	// Held means that no export or webhook may run, because the restored chain is not fit for them yet.
	Held bool
	// RestoredAt is when this network was created to restore an older chain; zero if it was not.
	RestoredAt time.Time
	// Stopped means that the network is stopped, and that its last pod has ended.
	Stopped bool
	// Paid means that a transaction is final above the height in the status.
	Paid bool
	// HeightDue means that the status is about to be written for its empty blocks.
	HeightDue bool
	Now       time.Time
}

// idle reports whether no pod of a delivery is to run.
func (in *Input) idle() bool { return in.Stopped || in.Held || in.Genesis == "" }

// Cluster is what [Memory.Sync] acts on.
type Cluster struct {
	Companions companion.Companions
	Objects    companion.Objects
	Pods       Pods
}

// Pods asks the program at an IP address for its status. It is safe for concurrent use.
type Pods interface {
	Delivery(ctx context.Context, host string) (delivery.Status, error)
}

// Result is for the status of a network.
type Result struct {
	// Condition is BooksCurrent, without its times; nil if the spec has neither an export nor a webhook.
	Condition         *metav1.Condition
	Exports, Webhooks []v1alpha1.DeliveryStatus
	// NewSecrets are the names of the signing Secrets that were just created.
	NewSecrets []string
	// Backlogs are those of the webhooks that have just left the spec.
	Backlogs []Backlog
}

// kind is "export" or "webhook".
type kind string

const (
	export  kind = "export"
	webhook kind = "webhook"
)

// target is a delivery in the spec, with what one reconcile has found about it.
type target struct {
	kind kind
	name string
	// Exactly one of these is set, according to kind.
	export  *v1alpha1.ExportSpec
	webhook *v1alpha1.WebhookSpec

	// last is its stored status; the zero value if it is new.
	last v1alpha1.DeliveryStatus
	// from is the block at which a webhook begins if its spec names none; 0 in all other cases.
	from int64
	// impliedAssets is the result of [impliedAssets] for a webhook whose spec has no assets.
	impliedAssets string
	// needsAssets is that of its [history].
	needsAssets bool

	// unchecked means that the reconcile has ended before it could run the companion. state and report are then empty.
	unchecked bool
	// state is that of its companion.
	state companion.State
	// report is the answer of its pod in this reconcile; nil if there is none.
	report *delivery.Status
	// secretIsNew means that its receiver refuses the sender, and that its signing Secret is newer than the restore.
	secretIsNew bool
}

// component is the name of its companion.
func (d *target) component() string { return string(d.kind) + "-" + d.name }

// declared returns the deliveries of the spec, the exports first.
func declared(in *Input) (targets []*target) {
	spec, status := &in.Network.Spec, &in.Network.Status
	for i := range spec.Exports {
		name := string(spec.Exports[i].Name)
		targets = append(targets, &target{kind: export, name: name, export: &spec.Exports[i], last: named(status.Exports, name)})
	}
	for i := range spec.Webhooks {
		name := string(spec.Webhooks[i].Name)
		d := &target{kind: webhook, name: name, webhook: &spec.Webhooks[i], last: named(status.Webhooks, name)}
		if d.webhook.From == 0 {
			d.from = defaultFrom(in, d)
		}
		targets = append(targets, d)
	}
	return targets
}

// named returns the zero value if the list lacks the name.
func named(list []v1alpha1.DeliveryStatus, name string) v1alpha1.DeliveryStatus {
	for _, s := range list {
		if s.Name == name {
			return s
		}
	}
	return v1alpha1.DeliveryStatus{}
}

// Sync runs the companions that the spec asks for, and asks each how far it is.
func (m *Memory) Sync(ctx context.Context, in Input, c Cluster) Result {
	targets := declared(&in)
	var newSecrets []string
	for _, d := range targets {
		if d.kind == export {
			runExport(ctx, &in, c, d)
			continue
		}
		if h := m.histories[d.component()]; h != nil {
			d.needsAssets = h.needsAssets
		}
		if secret := runWebhook(ctx, &in, c, d); secret != "" {
			newSecrets = append(newSecrets, secret)
		}
	}

	reports := parallel.Map(targets, func(d *target) *delivery.Status { return ask(ctx, c.Pods, d.state.Host) })
	for i, d := range targets {
		d.report = reports[i]
		hidePassword(ctx, c.Objects, d)
		checkSecretAge(ctx, &in, c.Objects, d)
	}
	removed := removedWebhooks(&in)
	m.askLastTime(ctx, c.Pods, removed)

	result := m.result(&in, targets, removed)
	result.NewSecrets = newSecrets
	return result
}

// Unchecked is the result of a reconcile that has ended before it could call [Memory.Sync]. A known failure stays, but
// nothing counts as current for long.
func (m *Memory) Unchecked(in Input) Result {
	targets := declared(&in)
	for _, d := range targets {
		d.unchecked = true
	}
	return m.result(&in, targets, removedWebhooks(&in))
}

// ask returns nil if there is no host, or no answer.
func ask(ctx context.Context, pods Pods, host string) *delivery.Status {
	if host == "" {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()

	report, err := pods.Delivery(ctx, host)
	if err != nil {
		return nil
	}
	return &report
}
