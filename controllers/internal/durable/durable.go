package durable

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/recovering"
	"github.com/posnet/posnet/controllers/internal/restoring"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/node/recovery"
)

// Input is the part of a [view.Observation] on which this package depends.
type Input struct {
	*view.Cluster
	Validators     *view.Validators
	Chain          *view.Chain
	History        view.History
	LiveConfig     *corev1.ConfigMap
	Begun          string
	Check          view.ChainCheck
	Recovery       recovering.State
	InvitedRecords *recovery.List
	KeptRecoveries *corev1.ConfigMap
	Restore        restoring.State
	Rehearsal      bool
	Private        bool
}

// Syncer writes the objects that outlive a network.
type Syncer struct {
	Objects *kube.Objects
}
