package main

import (
	"context"
	"log/slog"

	slogmulti "github.com/samber/slog-multi"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

// withoutTerminatingNamespaces drops the error that client-go logs for each event in a namespace that is being deleted.
// Nothing is lost: the operator has logged the event itself.
func withoutTerminatingNamespaces(handler slog.Handler) slog.Handler {
	filter := func(ctx context.Context, record slog.Record, next func(context.Context, slog.Record) error) error {
		for attr := range record.Attrs {
			err, isError := attr.Value.Any().(error)
			if isError && apierrors.HasStatusCause(err, corev1.NamespaceTerminatingCause) {
				return nil
			}
		}
		return next(ctx, record)
	}
	return slogmulti.NewHandleInlineMiddleware(filter)(handler)
}
