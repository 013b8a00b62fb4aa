// Package peering keeps the Services through which other owners reach a network, and describes how the owners are connected.
package peering

import (
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/view"
)

// Input is the part of a [view.Observation] on which this package depends.
type Input struct {
	*view.Cluster
	Validators      *view.Validators
	PodTemplate     *view.PodTemplate
	Peers           *view.Peers
	Chain           *view.Chain
	PeeringServices map[int32]*corev1.Service
	Private         bool
	PodIDs          desired.PodIDs
}

// Syncer writes the Services through which other owners reach a network.
type Syncer struct {
	Objects *kube.Objects
	Now     func() time.Time
}
