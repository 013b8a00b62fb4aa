// Package healthcheck answers the health checks of cloud load balancers, for a node and for a desk.
package healthcheck

import (
	"context"
	"net/http"
	"slices"
	"strings"
)

// agents are prefixes of the User-Agent of cloud load balancers. By default they request "/", and accept no redirect.
var agents = []string{
	"GoogleHC/",                       // Google Cloud
	"ELB-HealthChecker/",              // AWS
	"Microsoft-Azure-Application-LB/", // Azure Application Gateway for Containers
	"Edge Health Probe",               // Azure Front Door
	"Load Balancer Agent",             // Azure Load Balancer
}

// Serve answers a health check with 200 or 503, and reports whether the request was one. Any client can send such a
// request, so the answer has no body. Call it before tokens and rate limits apply: the clients behind a load balancer
// may share its address.
func Serve(w http.ResponseWriter, r *http.Request, ready func(context.Context) bool) (answered bool) {
	if !isHealthCheck(r) {
		return false
	}

	status := http.StatusOK
	if !ready(r.Context()) {
		status = http.StatusServiceUnavailable
	}
	w.Header().Set("Cache-Control", "no-store")
	w.WriteHeader(status)
	return true
}

func isHealthCheck(r *http.Request) bool {
	if r.URL.Path != "/" || r.Method != http.MethodGet {
		return false
	}
	agent := r.UserAgent()
	return slices.ContainsFunc(agents, func(prefix string) bool { return strings.HasPrefix(agent, prefix) })
}
