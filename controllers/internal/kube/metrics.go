package kube

import (
	"cmp"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/metrics"
)

var apiWrites = promauto.With(metrics.Registry).NewCounterVec(prometheus.CounterOpts{
	Name: "posnet_operator_api_writes_total",
	Help: "Writes to the Kubernetes API by verb and kind. At rest it does not grow.",
}, []string{"verb", "kind"})

func init() {
	for _, w := range [][2]string{
		{"apply", "ConfigMap"}, {"apply", "Ingress"}, {"apply", "NetworkPolicy"},
		{"apply", "PodDisruptionBudget"}, {"apply", "Service"}, {"apply", "StatefulSet"},
		{"create", "ConfigMap"}, {"create", "Secret"}, {"create-eviction", "Pod"}, {"delete", "Pod"},
		{"patch-status", "PoSNetwork"},
	} {
		apiWrites.WithLabelValues(w[0], w[1]) // at zero, so that a rate includes the first write
	}
}

// Writer counts a write to the Kubernetes API, and returns the client for it, which logs it.
func (k *Objects) Writer(verb string, o client.Object) client.Client {
	gvk, _ := k.Cache.GroupVersionKindFor(o) // the write reports an unknown kind
	apiWrites.WithLabelValues(verb, cmp.Or(gvk.Kind, "unknown")).Inc()
	return &loggingClient{Client: k.Cache, log: k.Log.With(podAttr(o)), object: gvk.Kind + " " + o.GetName()}
}
