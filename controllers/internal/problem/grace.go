package problem

import (
	"slices"
	"time"

	apimeta "k8s.io/apimachinery/pkg/api/meta"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/policy"
)

// GracePeriod is how long a problem that may pass counts as progress. Helm and Flux fail as soon as they see Stalled.
// It covers the kubelet's first retry, and the operator's first retry of missing pods.
const GracePeriod = 30 * time.Second

// MayPass marks problems that often end by themselves within [GracePeriod].
func MayPass(found ...policy.Problem) List {
	found = slices.Clone(found)
	for i := range found {
		found[i].MayPass = true
	}
	return found
}

// Grace remembers since when a network has had the problems that may pass. The zero value is ready for use.
type Grace struct {
	generation int64
	since      map[string]time.Time // by reason
}

// Apply takes all problems of a reconcile, and returns them with those in their grace period as transient.
func (g *Grace) Apply(n *v1alpha1.PoSNetwork, found List, now time.Time) List {
	before := g.since
	if g.generation != n.Generation {
		before = nil // the new spec may be the remedy, and needs time to take effect
	}
	g.generation, g.since = n.Generation, map[string]time.Time{}

	// While a new network waits for an object such as a Secret, its pods are expected to fail.
	awaitsObject := slices.ContainsFunc(found, func(p policy.Problem) bool {
		return p.Reason == v1alpha1.ReasonStartAtRisk && p.Transient
	})

	found = slices.Clone(found)
	for i, p := range found {
		if !p.MayPass {
			continue
		}
		since, known := before[p.Reason]
		if !known {
			since = now
		}
		g.since[p.Reason] = since

		inGrace := awaitsObject || now.Sub(since) < GracePeriod
		if inGrace && !isReported(n, p.Reason) {
			found[i].Transient = true
		}
	}
	return found
}

// isReported reports whether the present spec is Degraded for a reason already. A restart of the operator keeps that.
func isReported(n *v1alpha1.PoSNetwork, reason string) bool {
	c := apimeta.FindStatusCondition(n.Status.Conditions, v1alpha1.ConditionDegraded)
	return c != nil && c.Reason == reason && c.ObservedGeneration == n.Generation
}
