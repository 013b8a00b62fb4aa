package workload

import (
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/recovering"
	"github.com/posnet/posnet/controllers/internal/restoring"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/node/keys"
)

// Input is the part of a [view.Observation] on which this package depends.
type Input struct {
	*view.Cluster
	Validators            *view.Validators
	PodTemplate           *view.PodTemplate
	Liveness              *view.Liveness
	Templates             desired.Templates
	Recreation            view.Recreation
	Chain                 *view.Chain
	MissingSince          time.Time
	PodRefusal            view.PodRefusal
	Recovery              recovering.State
	Restore               restoring.State
	ServiceAccountMissing bool
	TerminatingPods       []*corev1.Pod
	TemplateEdit          *view.TemplateEdit
	Rewrite               view.Rewrite
	DeclaredRevisions     desired.ByInputs
	DeclaredImages        desired.ByInputs
	Account               *chainclient.Account
	TreasuryKey           *keys.PrivateKey
}

// Memory is what this package remembers of a network between reconciles. The zero value is empty.
type Memory struct {
	// retriggered is when the StatefulSet controller was last asked to create missing pods.
	retriggered time.Time
	// rollingOut means that a pod was outdated, and no event has reported the end of that rollout yet.
	rollingOut bool
	// lastDryRun is when the API server was last asked about a refused template.
	lastDryRun time.Time
	// lastRetry is why such a template was last tried again; zero if a dry run has been refused since.
	lastRetry retry
	// lastWrite is what this operator has last applied to the StatefulSet.
	lastWrite setWrite
}

// Syncer writes the StatefulSet of a network, its pods and the objects around them.
type Syncer struct {
	Objects *kube.Objects
	Now     func() time.Time
	Memory  *Memory
}
