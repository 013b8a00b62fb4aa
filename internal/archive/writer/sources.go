package writer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/node/archive/progress"
)

const (
	// gapPatience is how long a node that lags must make no progress before it counts as lacking a block.
	gapPatience = 30 * time.Second
	// maxNamed is how many nodes a message describes.
	maxNamed = 4
)

// sources are asked in turn, so that a node that has fallen behind delays nothing. One that has failed is probed in the
// background, so that a node that hangs delays the others only once.
type sources struct {
	all  []*source
	last int // the position of the one that was asked last

	pruned struct { // the block that was last found to be pruned by a node
		height uint64
		since  time.Time
	}

	probe  func(context.Context, Node) error
	probes sync.WaitGroup
}

func newSources(nodes []Node, probe func(context.Context, Node) error) *sources {
	s := &sources{last: -1, probe: probe}
	for _, n := range nodes {
		s.all = append(s.all, &source{Node: n, err: errNotAsked, namedAt: time.Now()})
	}
	return s
}

func (s *sources) any(is func(*source) bool) bool { return slices.ContainsFunc(s.all, is) }

// survey forgets the good answers, which may be old, and waits until those nodes have been probed.
func (s *sources) survey(ctx context.Context) {
	var surveyed []*source
	for _, n := range s.all {
		if n.err == nil || errors.Is(n.err, errNotAsked) {
			n.err = errNotAsked
			s.startProbe(ctx, n)
			surveyed = append(surveyed, n)
		}
	}
	for _, n := range surveyed {
		n.probed(<-n.probing)
	}
}

func (s *sources) startProbe(ctx context.Context, n *source) {
	result := make(chan error, 1)
	n.probing = result
	s.probes.Go(func() { result <- s.probe(ctx, n.Node) })
}

// next returns the node to ask, or nil if all have failed.
func (s *sources) next(ctx context.Context) *source {
	for _, n := range s.all {
		select {
		case err := <-n.probing:
			n.probed(err)
		default:
		}
		if !n.usable && n.probing == nil && !time.Now().Before(n.retryAt) {
			s.startProbe(ctx, n)
		}
	}

	for range s.all {
		s.last = (s.last + 1) % len(s.all)
		if n := s.all[s.last]; n.usable {
			return n
		}
	}
	return nil
}

func (s *sources) allAsked() bool {
	return !s.any(func(n *source) bool { return errors.Is(n.err, errNotAsked) })
}

func (s *sources) allAnswer() bool { return !s.any(func(n *source) bool { return n.err != nil }) }

// haveNothingAbove reports whether no node is known to have a block above a height.
func (s *sources) haveNothingAbove(height uint64) bool {
	return s.allAsked() && !s.any(func(n *source) bool { return n.tip > height })
}

// checkLost reports whether every node has answered that it lacks a block, and none is going to get it. Answers count only
// from the first call that finds the block pruned: before that it may not have existed.
func (s *sources) checkLost(height uint64) bool {
	if !s.any(func(n *source) bool { return n.hasPruned(height) }) {
		return false
	}
	if s.pruned.height != height {
		s.pruned.height, s.pruned.since = height, time.Now()
	}

	mayGive := func(n *source) bool {
		isOutdated := n.tip < height && n.answeredAt.Before(s.pruned.since)
		return n.has(height) || n.mayGet(height) || isOutdated
	}
	return s.allAnswer() && !s.any(mayGive)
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
	isWithheld := s.any(func(n *source) bool { return n.tip > reached && time.Since(n.answeredAt) > gapPatience })
	if isAtEnd && !isPruned && !isWithheld {
		return nil
	}
	return fmt.Errorf("no node gives block %d: %s", height, s)
}

// reaching lists the nodes whose last answer was good and had a tip of at least a height, beginning with the highest.
func (s *sources) reaching(height uint64) []Node {
	good := slices.DeleteFunc(slices.Clone(s.all), func(n *source) bool { return n.err != nil || n.tip < height })
	slices.SortStableFunc(good, func(x, y *source) int { return cmp.Compare(y.tip, x.tip) })

	var nodes []Node
	for _, n := range good {
		nodes = append(nodes, n.Node)
	}
	return nodes
}

// fillerOf returns a node that has the end of a hole and the blocks from there to an anchor above it, or nil.
func (s *sources) fillerOf(hole archive.Range, anchor progress.Mark) *source {
	for _, n := range s.all {
		if anchor.Height > 0 && n.has(hole.Last) && n.has(anchor.Height) && time.Since(n.fillFailedAt) >= fillRest {
			return n
		}
	}
	return nil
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

	texts := slices.Concat(failed, others)
	if more := len(texts) - maxNamed; more > 0 {
		texts = append(texts[:maxNamed], fmt.Sprintf("and %d more", more))
	}
	return strings.Join(texts, "; ")
}
