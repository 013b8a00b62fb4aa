// Package peering keeps the Services through which other owners reach a network, and describes how the owners are connected.
//
// The Services are deleted with their network. A retained one would keep its address, but also a load balancer that
// costs money. The operator instead records the addresses with the genesis, which every backup has, and asks for the
// same node ports again. Another Service can take such a port meanwhile.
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
