// Package diagnose explains why nodes or the chain do not run. Other subjects diagnose what they write themselves.
package diagnose

import (
	"time"

	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/recovering"
	"github.com/posnet/posnet/controllers/internal/restoring"
	"github.com/posnet/posnet/controllers/internal/view"
)

// Input is the part of a [view.Observation] on which this package depends.
type Input struct {
	*view.Cluster
	Validators  *view.Validators
	PodTemplate *view.PodTemplate
	Liveness    *view.Liveness
	Chain       *view.Chain
	Check       view.ChainCheck
	Recovery    recovering.State
	Restore     restoring.State
}

// Diagnoser looks for causes in the cluster. It only reads.
type Diagnoser struct {
	Objects *kube.Objects
	Now     func() time.Time
}
