// Package signers records where validators with brought keys sign, and lets one resume after it has lost its volume.
package signers

import (
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/restoring"
	"github.com/posnet/posnet/controllers/internal/view"
)

// Input is the part of a [view.Observation] on which this package depends.
type Input struct {
	*view.Cluster
	Check   view.ChainCheck
	Restore restoring.State
}

// Syncer stores where the keys of a network sign.
type Syncer struct {
	Objects *kube.Objects
}
