package manager_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"sync"
	"testing"
	"time"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/managedfields"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/tools/events"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/internal/service/delivery"
	"github.com/posnet/posnet/node/archive/progress"
	"github.com/posnet/posnet/node/chain"
)

func TestMain(m *testing.M) {
	ctrl.SetLogger(logr.Discard())
	os.Exit(m.Run())
}

func scheme() *runtime.Scheme {
	s := runtime.NewScheme()
	if err := errors.Join(clientgoscheme.AddToScheme(s), v1alpha1.AddToScheme(s)); err != nil {
		panic(err)
	}
	return s
}

func operator(api client.Client) *controllers.Reconciler {
	return &controllers.Reconciler{
		Log:    slog.New(slog.DiscardHandler),
		Client: api, Reader: api, Nodes: silent{}, Events: events.NewFakeRecorder(1000), Now: time.Now,
		Config: controllers.Config{Image: "posnet:test", ClusterDomain: "cluster.local", PollInterval: 15 * time.Second, CanaryPeriod: 30 * time.Second},
	}
}

// silent are nodes that do not answer: these tests are about Kubernetes, and no pod gets to run in them.
type silent struct{}

var errSilent = errors.New("connection refused")

func (silent) Node(context.Context, string) (chainclient.Node, error) {
	return chainclient.Node{}, errSilent
}

func (silent) Status(context.Context, string, string) (chainclient.Status, error) {
	return chainclient.Status{}, errSilent
}

func (silent) TooOld(context.Context, string, string) (bool, error) { return false, errSilent }

func (silent) Validators(context.Context, string, string) (chainclient.Validators, error) {
	return chainclient.Validators{}, errSilent
}

func (silent) Peers(context.Context, string, string) (chainclient.Peers, error) {
	return nil, errSilent
}

func (silent) BlockHash(context.Context, string, string, uint64) (chain.Hash, error) {
	return chain.Hash{}, errSilent
}

func (silent) HasTransactions(context.Context, string, string, uint64, uint64) (bool, error) {
	return false, errSilent
}

func (silent) Attest(context.Context, string, []byte, string, int32) (chain.Identity, error) {
	return chain.Identity{}, errSilent
}

func (silent) Genesis(context.Context, string, string, chain.Hash) (*chain.Genesis, error) {
	return nil, errSilent
}

func (silent) Params(context.Context, string, string) (*chain.Params, error) { return nil, errSilent }

func (silent) Account(context.Context, string, string, chain.Address) (*chainclient.Account, error) {
	return nil, errSilent
}

func (silent) Submit(context.Context, string, string, []byte) error { return errSilent }

func (silent) Writer(context.Context, string) (progress.Status, error) {
	return progress.Status{}, errSilent
}

func (silent) Delivery(context.Context, string) (delivery.Status, error) {
	return delivery.Status{}, errSilent
}

// The workers of a manager share one reconciler; the race detector finds what they access without a lock.
func TestNetworksAreReconciledConcurrently(t *testing.T) {
	t.Parallel()
	aboutObject := func(o client.Object) []string { return []string{string(o.(*corev1.Event).InvolvedObject.UID)} }
	api := fake.NewClientBuilder().WithScheme(scheme()).WithTypeConverters(managedfields.NewDeducedTypeConverter()).
		WithStatusSubresource(&v1alpha1.PoSNetwork{}).
		WithIndex(&corev1.Event{}, "involvedObject.uid", aboutObject). // on a slow machine, the operator reads events
		Build()
	r := operator(api)
	var workers sync.WaitGroup
	for i := range 4 {
		n := &v1alpha1.PoSNetwork{Namespace: "default", Name: fmt.Sprintf("net-%d", i), UID: types.UID(fmt.Sprint(i))}
		if err := api.Create(t.Context(), n); err != nil {
			t.Fatal(err)
		}
		workers.Go(func() {
			for range 3 {
				if _, err := r.Reconcile(t.Context(), reconcile.Request{NamespacedName: client.ObjectKeyFromObject(n)}); err != nil {
					t.Errorf("%s: %v", n.Name, err)
				}
			}
			if err := api.Delete(t.Context(), n); err != nil {
				t.Error(err)
			}
			if _, err := r.Reconcile(t.Context(), reconcile.Request{NamespacedName: client.ObjectKeyFromObject(n)}); err != nil {
				t.Errorf("%s after it is gone: %v", n.Name, err)
			}
		})
	}
	workers.Wait()
}
