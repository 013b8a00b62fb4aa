package manager

import (
	"context"
	"errors"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
)

const (
	// namespaceInterval is how often the rights in the watched namespaces are checked.
	namespaceInterval = 10 * time.Second
	// namespaceTimeout limits the check of one namespace.
	namespaceTimeout = 5 * time.Second
)

// Namespaces divides the watched namespaces by the operator's rights. A Role is deleted with its namespace, and a cache
// that includes such a namespace never fills, so the manager must leave it out.
type Namespaces struct {
	Served, Forbidden []string

	api client.Reader
}

// CheckNamespaces asks the API server about each namespace. One about which it gives no answer counts as served.
func CheckNamespaces(ctx context.Context, api client.Reader, watched []string) Namespaces {
	n := Namespaces{api: api}
	for _, name := range watched {
		if apierrors.IsForbidden(n.list(ctx, name)) {
			n.Forbidden = append(n.Forbidden, name)
		} else {
			n.Served = append(n.Served, name)
		}
	}
	return n
}

// ErrNamespacesChanged means that the operator needs a new manager.
var ErrNamespacesChanged = errors.New("the rights in a watched namespace have changed")

// Start implements the manager's Runnable. It stops the manager with [ErrNamespacesChanged].
func (n Namespaces) Start(ctx context.Context) error {
	isAllowed := func(name string) bool { return n.list(ctx, name) == nil }
	isForbidden := func(name string) bool { return apierrors.IsForbidden(n.list(ctx, name)) }
	ticker := time.NewTicker(namespaceInterval)
	defer ticker.Stop()

	for {
		select {
		case <-ctx.Done():
			return nil
		case <-ticker.C:
		}
		if slices.ContainsFunc(n.Forbidden, isAllowed) || slices.ContainsFunc(n.Served, isForbidden) {
			return ErrNamespacesChanged
		}
	}
}

// NeedLeaderElection is false, because an operator that waits for the lease must be able to fill its caches later.
func (Namespaces) NeedLeaderElection() bool { return false }

// list tries a second kind, because a cluster may let everyone read networks.
func (n Namespaces) list(ctx context.Context, namespace string) error {
	ctx, cancel := context.WithTimeout(ctx, namespaceTimeout)
	defer cancel()
	for _, kind := range []client.ObjectList{&appsv1.StatefulSetList{}, &v1alpha1.PoSNetworkList{}} {
		if err := n.api.List(ctx, kind, client.InNamespace(namespace), client.Limit(1)); err != nil {
			return err
		}
	}
	return nil
}
