package client

import (
	"context"
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/httpapi/client"
)

// withoutForeignCause returns err, unless that wraps a cause of the end of ctx which reads as the result of a call. Package
// errgroup cancels a group of calls with the error of one of them, which says nothing about the others. An unknown outcome
// stays unknown.
func withoutForeignCause(ctx context.Context, err error) error {
	cause := context.Cause(ctx)
	readsAsResult := isVerdict(cause) || errors.Is(cause, ErrExpired) || errors.Is(cause, ErrOutcomeUnknown) || client.Code(cause) != ""
	if !readsAsResult || !errors.Is(err, cause) {
		return err
	}

	interrupted := fmt.Errorf("%w: %v", ctx.Err(), err)
	if errors.Is(err, ErrOutcomeUnknown) {
		return unknown(interrupted)
	}
	return interrupted
}

// isVerdict reports whether an error says what has become of a name.
func isVerdict(err error) bool {
	return errors.Is(err, ErrCancelled) || errors.Is(err, ErrOtherPayment) || errors.Is(err, ErrPaid)
}
