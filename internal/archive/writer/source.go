package writer

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/posnet/posnet/node/archive/progress"
	"github.com/posnet/posnet/node/chain"
)

// Node is the API of one node. Its calls have deadlines, and any goroutine may make them.
type Node interface {
	Address() string
	Genesis(ctx context.Context) (g *chain.Genesis, file []byte, err error)
	// RawBlocks returns an encoded wire.Blocks.
	RawBlocks(ctx context.Context, from uint64) ([]byte, error)
	// RawState returns an encoded wire.State. With height 0 the node chooses one.
	RawState(ctx context.Context, height uint64) ([]byte, error)
	RawChunk(ctx context.Context, height, index uint64) ([]byte, error)
}

// A node that has failed is left out for firstCooldown, which doubles with each failure. It then has to answer a probe.
const (
	firstCooldown = 500 * time.Millisecond
	probeCooldown = 4 * time.Second // the longest after a probe, which delays no block
	fetchCooldown = time.Minute     // the longest after a request for blocks, which may have
)

// silencePatience is how long a node that does not answer may have the blocks of a gap. After that, it no longer keeps the
// others from pruning.
const silencePatience = 24 * time.Hour

var errNotAsked = errors.New("not asked yet")

// source is a node with what it has answered last.
type source struct {
	Node
	err        error // nil: its last answer was good
	first, tip uint64
	answeredAt time.Time
	movedAt    time.Time // when tip last changed

	namedAt      time.Time // when the writer started
	fillFailedAt time.Time // when copying missing blocks from it last failed

	usable   bool       // it has answered a probe, and has not failed since
	probing  chan error // nil unless a probe runs
	cooldown time.Duration
	retryAt  time.Time
}

func (s *source) answered(first, tip uint64) {
	s.answeredAt = time.Now()
	if s.err != nil || tip != s.tip {
		s.movedAt = s.answeredAt
	}
	s.err, s.first, s.tip, s.cooldown = nil, first, tip, 0
}

func (s *source) failed(err error, longestCooldown time.Duration) {
	s.err, s.usable = err, false
	s.cooldown = min(max(2*s.cooldown, firstCooldown), longestCooldown)
	s.retryAt = time.Now().Add(s.cooldown)
}

// rejected records an answer that is not of the archive's chain, so that its heights mean nothing.
func (s *source) rejected(err error) {
	s.failed(err, fetchCooldown)
	s.tip = 0
}

func (s *source) probed(err error) {
	s.probing, s.usable = nil, true
	if err != nil {
		s.failed(err, probeCooldown)
	}
}

func (s *source) has(height uint64) bool       { return s.err == nil && s.first <= height && height <= s.tip }
func (s *source) hasPruned(height uint64) bool { return s.err == nil && s.first > height }

// mayGet reports whether the node is below a height, and has not been seen to stand still.
func (s *source) mayGet(height uint64) bool {
	return s.tip < height && s.answeredAt.Sub(s.movedAt) < gapPatience
}

// mayHaveAny reports whether the node has a block of a range, may be about to get one, or is not known to lack them.
func (s *source) mayHaveAny(blocks progress.Gap) bool {
	switch {
	case s.first > blocks.Last || errors.Is(s.err, errGenesisDiffers):
		return false
	case s.err != nil:
		return time.Since(s.namedAt) < silencePatience || time.Since(s.answeredAt) < silencePatience
	}
	return s.tip >= blocks.First || s.mayGet(blocks.First)
}

func (s *source) String() string {
	switch {
	case s.err != nil:
		return fmt.Sprintf("%s: %v", s.Address(), s.err)
	case s.tip == 0:
		return s.Address() + " has no blocks"
	}
	return fmt.Sprintf("%s has the blocks %d to %d", s.Address(), s.first, s.tip)
}
