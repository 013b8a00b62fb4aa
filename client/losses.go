package client

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

// Losses asks the nodes which heights recoveries have undone, oldest first. A program that stores results of payments
// stores this list with them, and repeats its calls from [api.Losses.FirstLostSince] on when it changes. Nodes up to
// release 0.5.0 list none.
func (n *Network) Losses(ctx context.Context) (api.Losses, error) {
	n.survey.askAll(ctx)
	status, err := n.RetryingNode().Status(ctx)
	if err != nil {
		return nil, fmt.Errorf("read the losses: %w", err)
	}
	return status.Losses, nil
}

// LossError ends a reader of entries or events whose position is in blocks that a recovery has undone. It wraps the
// node's error, whose code is cursor_ahead.
type LossError struct {
	// FirstLostHeight is the height from which the reader must undo what it has read.
	FirstLostHeight uint64
	// Resume is the cursor at which it continues afterwards, without a block hash.
	Resume string

	cause error
}

// Error names the first lost height.
func (e *LossError) Error() string {
	return fmt.Sprintf("blocks from height %d on are lost: %v", e.FirstLostHeight, e.cause)
}

// Unwrap returns the node's error.
func (e *LossError) Unwrap() error { return e.cause }

// explainLoss returns a [LossError] if a node has named a loss in an error, and otherwise that error.
func explainLoss(err error) error {
	refusal, ok := errors.AsType[*client.Error](err)
	if !ok || refusal.Code != api.CodeCursorAhead {
		return err
	}

	height, named := refusal.Details[api.DetailFirstLostHeight].(float64)
	if !named {
		return err
	}
	resume, _ := refusal.Details[api.DetailResume].(string)
	return &LossError{FirstLostHeight: uint64(height), Resume: resume, cause: err}
}

// surveyInterval is for how long the answers of all nodes about their losses count.
const surveyInterval = time.Minute

// survey keeps a node that has missed a loss from deciding on an earlier transaction. Such a node may report that it is
// synced, as a returned validator of the old chain does, so only the other nodes can reveal it.
type survey struct {
	node    *client.Client
	turn    chan struct{}             // holds an element while a call asks the nodes
	endedAt atomic.Pointer[time.Time] // nil: the nodes have never been asked
}

func newSurvey(node *client.Client) *survey {
	return &survey{node: node, turn: make(chan struct{}, 1)}
}

// mark identifies the losses that are known now.
func (s *survey) mark() api.LossMark {
	mark, _ := s.node.LossMark()
	return mark
}

// outdates reports whether a request must be repeated that began when the mark was seen. It asks all nodes first,
// unless that was done recently. It also returns true if ctx ends before they were asked.
func (s *survey) outdates(ctx context.Context, seen api.LossMark) bool {
	if !s.isDue() {
		return s.mark() != seen
	}

	select {
	case s.turn <- struct{}{}:
		defer func() { <-s.turn }()
	case <-ctx.Done():
		return true
	}
	if s.isDue() {
		s.askAll(ctx)
	}
	return s.isDue() || s.mark() != seen
}

func (s *survey) isDue() bool {
	endedAt := s.endedAt.Load()
	return s.node.NodeCount() > 1 && (endedAt == nil || time.Since(*endedAt) >= surveyInterval)
}

// askAll leaves the caller half of its time, if a node hangs.
func (s *survey) askAll(ctx context.Context) {
	limited, cancel := context.WithTimeout(ctx, timeLeft(ctx)/2)
	defer cancel()

	s.node.FindNewest(limited)
	if ctx.Err() == nil {
		s.endedAt.Store(new(time.Now()))
	}
}
