package client

import (
	"context"
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/httpapi/client"
)

// withoutForeignCause keeps a call from reporting the result of another call as its own.
//
// Package errgroup cancels the context of a group with the error of the first call that fails. The other calls then wrap
// that error, as [context.Cause], so errors.Is(err, ErrCancelled) could hold for a payment that was only interrupted. If
// err wraps a cause that looks like such a result, withoutForeignCause returns an error that has the text of err and
// wraps ctx.Err() instead. An unknown outcome stays unknown. Any other error is returned unchanged.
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

// isVerdict reports whether an error is a definite result for a payment's name (its idempotency key): the name is
// cancelled, belongs to another payment, or is already paid.
func isVerdict(err error) bool {
	return errors.Is(err, ErrCancelled) || errors.Is(err, ErrOtherPayment) || errors.Is(err, ErrPaid)
}
