package main

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"syscall"

	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/controllers/manager"
)

// checkNamespaces finds and reports the watched namespaces in which the operator has no rights.
func checkNamespaces(ctx context.Context, kube *rest.Config, watched []string, logger *slog.Logger) (manager.Namespaces, error) {
	api, err := client.New(kube, client.Options{Scheme: newScheme()})
	if err != nil {
		return manager.Namespaces{}, fmt.Errorf("reach the cluster: %w", err)
	}

	namespaces := manager.CheckNamespaces(ctx, api, watched)
	for _, name := range namespaces.Forbidden {
		logger.WarnContext(ctx, "watched namespace skipped", slog.String("namespace", name), slog.String("advice",
			"it is missing, or lacks the operator's Role: create it, and run helm upgrade with --reuse-values "+
				"(docs/install.md#for-some-namespaces)"))
	}
	return namespaces, nil
}

// restart replaces the process, because a manager cannot change its namespaces and its metrics are global. After an exit,
// Kubernetes would count a crash, and delay the next start. It returns only if it fails.
func restart() error {
	program, err := os.Executable()
	if err == nil {
		err = syscall.Exec(program, os.Args, os.Environ()) //nolint:gosec // it is this program, with its own arguments
	}
	return fmt.Errorf("start again for other namespaces: %w", err)
}
