package controllers

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/view"
)

const (
	// HeightInterval is how often status is written when the only change is empty blocks.
	HeightInterval = view.HeightInterval
	// busyHeightInterval is how often it is written at most for blocks with transactions. Each write starts a reconcile.
	busyHeightInterval = 5 * time.Second
)

// fillHeight sets the height and the highest block. The height falls only if the chain is lost, and not because the
// most advanced pod restarts.
func fillHeight(o *view.Observation, next *v1alpha1.PoSNetworkStatus, now time.Time) {
	highest := view.HighestBlock(next)
	highest.Replaced = o.Check.Replaced
	readAt := new(metav1.NewTime(now.Truncate(time.Second)))

	switch {
	case o.Check.Loss != "":
		next.Height, next.HeightTime = int64(o.Check.Highest), readAt
	case o.Chain != nil && int64(o.Chain.Status.Height) >= next.Height:
		next.Height, next.HeightTime = int64(o.Chain.Status.Height), readAt
		if o.Check.Extends && next.Height >= highest.Height {
			highest = v1alpha1.BlockStatus{Height: next.Height, Hash: o.Chain.Status.BlockHash.String()}
		}
	}
	if highest.Height > 0 {
		next.HighestBlock = &highest
	}
}
