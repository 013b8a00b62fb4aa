package follower

import (
	"context"
	"fmt"
	"time"
)

// lagInterval is how often a follower that publishes its lag asks for the end of the chain.
const lagInterval = time.Second

// chainEnd is what a node has last said about the newest block. An empty page of entries does not show whether the
// chain is idle or the node is cut off.
type chainEnd struct {
	askedAt  time.Time
	height   uint64
	isCutOff bool // the node was behind or heard no quorum, so the chain may be longer
}

// measureLag advances the time before which every entry has been delivered, once the blocks up to a height have been.
func (f *follower) measureLag(ctx context.Context, delivered uint64) error {
	if !f.measuresLag {
		return nil
	}

	f.compareWithEnd(delivered)
	if delivered < f.end.height || time.Since(f.end.askedAt) < lagInterval {
		return nil
	}

	askedAt := time.Now()
	status, err := f.status(ctx)
	if err != nil {
		return err
	}

	isCutOff := !knowsNewestBlock(status)
	if isCutOff && !f.end.isCutOff {
		f.log.warn("the node is out of sync",
			fmt.Sprintf("the node is catching up or has no quorum, so entries after block %d may be late", status.Height))
	}
	if !isCutOff && f.end.isCutOff {
		f.log.note("the node is in sync again", fmt.Sprintf("the node is in sync again, at block %d", status.Height))
	}
	f.end = chainEnd{askedAt: askedAt, height: status.Height, isCutOff: isCutOff}
	f.compareWithEnd(delivered)
	return nil
}

func (f *follower) compareWithEnd(delivered uint64) {
	if delivered >= f.end.height && !f.end.isCutOff {
		f.progress.currentAt(f.end.askedAt)
	}
}
