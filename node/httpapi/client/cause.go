package client

import (
	"context"
	"errors"
	"fmt"
)

// withoutForeignCause keeps the error of another call from being mistaken for the result of this one.
//
// Package errgroup cancels a group of calls with the error of the first that fails. That error becomes the cause of ctx,
// and so the errors of the other calls wrap it. If it is a node's refusal or a failed connection, they would seem to
// prove that their own transactions were not accepted, and a caller might pay again. In that case the result wraps
// ctx.Err() instead, and keeps only the text of err. Otherwise it is err.
func withoutForeignCause(ctx context.Context, err error) error {
	cause := context.Cause(ctx)
	readsAsResult := Code(cause) != "" || notDelivered(cause)
	if readsAsResult && errors.Is(err, cause) {
		return fmt.Errorf("%w: %v", ctx.Err(), err)
	}
	return err
}
