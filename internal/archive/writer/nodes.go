package writer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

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

const (
	// A node that has failed is left out for firstCooldown, which doubles up to lastCooldown: each try may take seconds.
	firstCooldown = 2 * time.Second
	lastCooldown  = time.Minute

	// gapPatience is how long a node that lags must make no progress before it counts as lacking a block.
	gapPatience = 30 * time.Second
	// maxNamed is how many nodes a message describes.
	maxNamed = 4
)

var errNotAsked = errors.New("not asked yet")

// source is a node with what it has answered last.
type source struct {
	Node
	err        error // nil: first and tip are from its last answer
	first, tip uint64
	movedAt    time.Time // when tip last changed

	cooldown time.Duration
	retryAt  time.Time
}

func (s *source) answered(first, tip uint64) {
	if s.err != nil || tip != s.tip {
		s.movedAt = time.Now()
	}
	s.err, s.first, s.tip, s.cooldown, s.retryAt = nil, first, tip, 0, time.Time{}
}

func (s *source) failed(err error) {
	s.err = err
	s.cooldown = min(max(2*s.cooldown, firstCooldown), lastCooldown)
	s.retryAt = time.Now().Add(s.cooldown)
}

// rejected records an answer that is not of the archive's chain, so that its heights mean nothing.
func (s *source) rejected(err error) {
	s.failed(err)
	s.tip = 0
}

func (s *source) has(height uint64) bool       { return s.err == nil && s.first <= height && height <= s.tip }
func (s *source) hasPruned(height uint64) bool { return s.err == nil && s.first > height }

func (s *source) String() string {
	switch {
	case s.err != nil:
		return fmt.Sprintf("%s: %v", s.Address(), s.err)
	case s.tip == 0:
		return s.Address() + " has no blocks"
	}
	return fmt.Sprintf("%s has the blocks %d to %d", s.Address(), s.first, s.tip)
}

// sources are asked in turn, so that a node that has fallen behind delays nothing.
type sources struct {
	all  []*source
	last int // the position of the one that was asked last
}

func newSources(nodes []Node) *sources {
	s := &sources{last: -1}
	for _, n := range nodes {
		s.all = append(s.all, &source{Node: n, err: errNotAsked})
	}
	return s
}

func (s *sources) any(is func(*source) bool) bool { return slices.ContainsFunc(s.all, is) }

// next returns the node to ask. With skipFailed it leaves out those that have failed recently, unless all have.
func (s *sources) next(skipFailed bool) *source {
	now := time.Now()
	isReady := func(n *source) bool { return !n.retryAt.After(now) }
	skipFailed = skipFailed && s.any(isReady)

	s.last = (s.last + 1) % len(s.all)
	for skipFailed && !isReady(s.all[s.last]) {
		s.last = (s.last + 1) % len(s.all)
	}
	return s.all[s.last]
}

func (s *sources) allAsked() bool {
	return !s.any(func(n *source) bool { return errors.Is(n.err, errNotAsked) })
}

func (s *sources) allAnswer() bool { return !s.any(func(n *source) bool { return n.err != nil }) }

// haveNothingAbove reports whether no node is known to have a block above a height.
func (s *sources) haveNothingAbove(height uint64) bool {
	return s.allAsked() && !s.any(func(n *source) bool { return n.tip > height })
}

// haveLost reports whether every node has answered that it lacks a block, and none is going to get it.
func (s *sources) haveLost(height uint64) bool {
	mayGet := func(n *source) bool { return n.tip < height && time.Since(n.movedAt) < gapPatience }
	hasOrMayGet := s.any(func(n *source) bool { return n.has(height) || mayGet(n) })
	return s.allAnswer() && !hasOrMayGet && s.any(func(n *source) bool { return n.hasPruned(height) })
}

// problem returns why the block of a height cannot be fetched, or nil if it can or is not final yet. reached is the last
// block that the writer knows.
func (s *sources) problem(height, reached uint64) error {
	if !s.allAsked() || s.any(func(n *source) bool { return n.has(height) }) {
		return nil
	}
	if !s.any(func(n *source) bool { return !errors.Is(n.err, errGenesisDiffers) }) {
		return fmt.Errorf("%w: %s", ErrOtherChain, s)
	}

	isPruned := s.any(func(n *source) bool { return n.hasPruned(height) })
	isAtEnd := s.any(func(n *source) bool { return n.err == nil && n.tip == reached })
	if isAtEnd && !isPruned {
		return nil
	}
	return fmt.Errorf("no node gives block %d: %s", height, s)
}

// answering lists the nodes whose last answer was good, beginning with the highest tip.
func (s *sources) answering() []Node {
	good := slices.DeleteFunc(slices.Clone(s.all), func(n *source) bool { return n.err != nil })
	slices.SortStableFunc(good, func(x, y *source) int { return cmp.Compare(y.tip, x.tip) })

	var nodes []Node
	for _, n := range good {
		nodes = append(nodes, n.Node)
	}
	return nodes
}

// String describes the nodes, those that have failed first.
func (s *sources) String() string {
	var failed, others []string
	for _, n := range s.all {
		if n.err != nil {
			failed = append(failed, n.String())
		} else {
			others = append(others, n.String())
		}
	}

	texts := append(failed, others...)
	if more := len(texts) - maxNamed; more > 0 {
		texts = append(texts[:maxNamed], fmt.Sprintf("and %d more", more))
	}
	return strings.Join(texts, "; ")
}
