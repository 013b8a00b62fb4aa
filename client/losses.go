package client

import (
	"context"
	"errors"
	"fmt"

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
