package manager_test

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/controllers/manager"
)

// refusingAPI answers each listing with the error of its namespace.
type refusingAPI struct {
	client.Reader
	answers map[string]error
}

func (a *refusingAPI) List(_ context.Context, _ client.ObjectList, opts ...client.ListOption) error {
	return a.answers[(&client.ListOptions{}).ApplyOptions(opts).Namespace]
}

func TestAMissingNamespaceIsLeftOutUntilItsRoleReturns(t *testing.T) {
	t.Parallel()
	forbidden := apierrors.NewForbidden(schema.GroupResource{}, "", errors.New("no Role"))
	for name, c := range map[string]struct {
		later map[string]error
		want  error
	}{
		"it stays away":          {map[string]error{"copy": forbidden}, nil},
		"the API server is down": {map[string]error{"copy": errSilent, "shop": errSilent}, nil},
		"it returns":             {nil, manager.ErrNamespacesChanged},
		"the other one goes too": {map[string]error{"copy": forbidden, "shop": forbidden}, manager.ErrNamespacesChanged},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			api := &refusingAPI{answers: map[string]error{"copy": forbidden}}
			n := manager.CheckNamespaces(ctx, api, []string{"copy", "shop"})
			if !slices.Equal(n.Served, []string{"shop"}) || !slices.Equal(n.Forbidden, []string{"copy"}) {
				t.Fatalf("got %+v, want only shop served", n)
			}

			api.answers = c.later
			if err := n.Start(ctx); !errors.Is(err, c.want) {
				t.Errorf("%s: got %v, want %v", name, err, c.want)
			}
		})
	}
}
