package main

import (
	"errors"
	"log/slog"
	"strings"
	"testing"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestARejectedEventIsAnErrorUnlessItsNamespaceIsBeingDeleted(t *testing.T) {
	t.Parallel()
	var out strings.Builder
	log := logr.FromSlogHandler(withoutTerminatingNamespaces(slog.NewJSONHandler(&out, nil))).WithValues("logger", "events")
	terminating := apierrors.NewForbidden(corev1.Resource("events"), "web", errors.New("being terminated"))
	terminating.ErrStatus.Details.Causes = []metav1.StatusCause{{Type: corev1.NamespaceTerminatingCause}}

	log.Error(terminating, "Server rejected event")
	log.Error(apierrors.NewForbidden(corev1.Resource("events"), "web", errors.New("no role")), "Server rejected event")

	if got := out.String(); strings.Contains(got, "being terminated") || !strings.Contains(got, "no role") {
		t.Errorf("want only the missing role in %s", got)
	}
}
