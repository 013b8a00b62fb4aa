package controllers

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/continuity"
)

const (
	// HeightInterval is how often status is written when the only change is empty blocks.
	HeightInterval = 5 * time.Minute
	// busyHeightInterval is how often it is written at most for blocks with transactions. Each write starts a reconcile.
	busyHeightInterval = 5 * time.Second
)

// fillHeight sets the height and the highest block. The height falls only if the chain is lost, and not because the
// most advanced pod restarts.
func fillHeight(o *observation, next *v1alpha1.PoSNetworkStatus, now time.Time) {
	highest := highestBlock(next)
	highest.Replaced = o.check.replaced
	readAt := new(metav1.NewTime(now.Truncate(time.Second)))

	switch {
	case o.check.loss != "":
		next.Height, next.HeightTime = int64(o.check.highest), readAt
	case o.chain != nil && int64(o.chain.status.Height) >= next.Height:
		next.Height, next.HeightTime = int64(o.chain.status.Height), readAt
		if o.check.extends && next.Height >= highest.Height {
			highest = v1alpha1.BlockStatus{Height: next.Height, Hash: o.chain.status.BlockHash.String()}
		}
	}
	if highest.Height > 0 {
		next.HighestBlock = &highest
	}
}

// highestBlock is status.highestBlock. Operators up to 0.4.0 recorded only a height.
func highestBlock(status *v1alpha1.PoSNetworkStatus) v1alpha1.BlockStatus {
	if status.HighestBlock == nil {
		return v1alpha1.BlockStatus{Height: status.Height}
	}
	return *status.HighestBlock
}

// recordedBlock is [highestBlock] for a comparison. An invalid hash counts as unknown.
func recordedBlock(status *v1alpha1.PoSNetworkStatus) continuity.Block {
	highest := highestBlock(status)
	block := continuity.Block{Height: uint64(highest.Height)}
	if err := block.Hash.UnmarshalText([]byte(highest.Hash)); err != nil {
		return continuity.Block{Height: block.Height}
	}
	return block
}
