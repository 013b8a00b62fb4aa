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
		{statusVerb, "PoSNetwork"},
	} {
		apiWrites.WithLabelValues(w[0], w[1]) // at zero, so that a rate includes the first write
	}
}

// statusVerb is that of a write of the network's status.
const statusVerb = "patch-status"

// Writer returns the client for a write to the Kubernetes API, which counts and logs it. See timeouts.go and slow_writes.go for
// when the write fails without a request.
func (k *Objects) Writer(verb string, o client.Object) client.Client { return k.writer(verb, "", o) }

// writer is [Objects.Writer] for one of several variants of a write. The timeout of one does not delay the others.
func (k *Objects) writer(verb, variant string, o client.Object) client.Client {
	gvk, _ := k.Cache.GroupVersionKindFor(o) // the write reports an unknown kind
	object := gvk.Kind + " " + o.GetName()
	gate := func(write func() error) error {
		name := verb + " " + object + " " + variant
		counted := func() error {
			apiWrites.WithLabelValues(verb, cmp.Or(gvk.Kind, "unknown")).Inc()
			return write()
		}
		if verb == statusVerb { // it tells the owner about a timeout or a slow write, so it does not wait behind one
			return k.Memory.timeouts.try(name, true, k.Now, counted)
		}
		return k.gate(name, counted)
	}
	return &loggingClient{Client: gatedClient{k.Cache, gate}, log: k.Log.With(podAttr(o)), object: object}
}

// DryRunner returns the client for a dry run. That is no write, but waits for the same webhooks.
func (k *Objects) DryRunner(o client.Object) client.Client {
	gate := func(dryRun func() error) error { return k.gate("dry-run "+ObjectName(o), dryRun) }
	return client.NewDryRunClient(gatedClient{k.Cache, gate})
}
