package client

import (
	"context"
	"errors"
	"fmt"
)

// withoutForeignCause returns err, unless that wraps a cause of the end of ctx which reads as the result of a request.
// A group of calls is often cancelled with the error of one of them, whose refusal proves nothing about the others.
func withoutForeignCause(ctx context.Context, err error) error {
	cause := context.Cause(ctx)
	readsAsResult := Code(cause) != "" || notDelivered(cause)
	if readsAsResult && errors.Is(err, cause) {
		return fmt.Errorf("%w: %v", ctx.Err(), err)
	}
	return err
}
