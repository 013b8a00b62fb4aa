package manager_test

import (
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	policyclient "k8s.io/client-go/kubernetes/typed/policy/v1"
	"k8s.io/client-go/rest"

	"github.com/posnet/posnet/controllers/manager"
)

func TestARefusedEvictionIsNotRepeated(t *testing.T) {
	t.Parallel()
	var requests atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		requests.Add(1)
		w.Header().Set("Retry-After", "0")
		w.WriteHeader(http.StatusTooManyRequests)
	}))
	defer server.Close()
	config := &rest.Config{Host: server.URL, QPS: -1}
	manager.EvictOnce(config)
	policies := policyclient.NewForConfigOrDie(config)

	err := policies.Evictions("shop").Evict(t.Context(), &policyv1.Eviction{Name: "web-0", Namespace: "shop"})
	if !apierrors.IsTooManyRequests(err) || requests.Load() != 1 {
		t.Errorf("got %v after %d requests, want the refusal after one", err, requests.Load())
	}

	_, _ = policies.PodDisruptionBudgets("shop").Get(t.Context(), "web", metav1.GetOptions{})
	if requests.Load() <= 2 {
		t.Error("other requests are not repeated either")
	}
}
