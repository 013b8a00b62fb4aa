// Package noderequest counts the requests to nodes that fail, and describes them for the status.
package noderequest

import (
	"fmt"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/posnet/posnet/controllers/chainclient"
)

var nodeErrors = promauto.With(metrics.Registry).NewCounter(prometheus.CounterOpts{
	Name: "posnet_operator_node_errors_total",
	Help: "Requests to nodes that failed or were refused.",
})

// Answered reports whether a request to a node has succeeded, and counts those that have not.
func Answered(err error) bool {
	if err != nil {
		nodeErrors.Inc()
	}
	return err == nil
}

// Failed counts a failed request to a node, and describes it for the status.
func Failed(subject string, err error) string {
	nodeErrors.Inc()
	return fmt.Sprintf("the request for %s fails: %s", subject, chainclient.Cause(err))
}
