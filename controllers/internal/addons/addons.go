// Package addons connects a reconcile to what a network has beside its nodes: the API's certificate and clients, the Service
// of the archive pods, and the companions, which are the pods of the backup, the exports, the webhooks and the desks.
package addons

import (
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/backup"
	"github.com/posnet/posnet/controllers/internal/deliveries"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/recovering"
	"github.com/posnet/posnet/controllers/internal/restoring"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/internal/service/delivery"
	"github.com/posnet/posnet/node/archive/progress"
	"github.com/posnet/posnet/node/recovery"
)

// Input is the part of a [view.Observation] on which this package depends.
type Input struct {
	*view.Cluster
	Liveness        *view.Liveness
	PodTemplate     *view.PodTemplate
	Chain           *view.Chain
	LiveConfig      *corev1.ConfigMap
	NewTransactions bool
	Archived        desired.Archived
	Recovery        recovering.State
	InvitedRecords  *recovery.List
	Restore         restoring.State
	TLS             view.TLS
	Private         bool
}

// Nodes is what this package asks of nodes.
type Nodes interface {
	Writer(ctx context.Context, host string) (progress.Status, error)
	Delivery(ctx context.Context, host string) (delivery.Status, error)
}

// Memory is what this package remembers of a network between reconciles. The zero value is empty.
type Memory struct {
	// Backup is what the writer of the backup has reported.
	Backup backup.Memory
	// deliveries is what the exports and the webhooks have reported.
	deliveries deliveries.Memory
}

// Syncer writes what a network has beside its nodes.
type Syncer struct {
	Objects *kube.Objects
	Nodes   Nodes
	Now     func() time.Time
	Memory  *Memory
}

// Plan is what has been decided about the nodes.
type Plan struct {
	Nodes    desired.Input // what their pods are made from; its Network is nil if the reconcile has ended before that was decided
	Replicas int32         // how many there are, also while the network is stopped
	Stopped  bool
}
