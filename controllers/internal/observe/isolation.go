package observe

import (
	"context"
	"time"

	"github.com/posnet/posnet/controllers/internal/lists"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/controllers/parallel"
	"github.com/posnet/posnet/node/httpapi/api"
)

// discoveryTimeout is how long nodes may take to find each other. The cluster's DNS caches addresses for that long.
const discoveryTimeout = 30 * time.Second

// markIsolated finds the pods that a wrong cluster domain may keep from their peers. It asks for their connections,
// because a node also waits if the domain works and too few validators run.
func (r *Reader) markIsolated(ctx context.Context, cl *view.Cluster) {
	now := r.Now()
	if cl.Genesis == nil || now.Sub(cl.Genesis.ConfigMap.CreationTimestamp.Time) < discoveryTimeout {
		return // a node seeks no peers before it has the genesis
	}

	settled := lists.Filter(cl.Pods, func(v *view.Pod) bool {
		process := view.NodeContainerStatus(v.Pod).State.Running
		justStarted := process != nil && now.Sub(process.StartedAt.Time) < discoveryTimeout
		return v.HasChain() && !justStarted && v.SinceReadyChanged(now) >= discoveryTimeout
	})
	if len(settled) < 2 {
		return // there is nobody to find
	}

	suspects := lists.Filter(settled, func(v *view.Pod) bool {
		waits := v.HasReason(api.ReasonListening, api.ReasonAwaitingChain, api.ReasonRecovering)
		return waits && r.Domains.Doubts(v.Domain())
	})
	isolated := parallel.Map(suspects, func(v *view.Pod) bool {
		peers, err := r.Nodes.Peers(ctx, v.Pod.Status.PodIP, v.Token.Value)
		return err == nil && len(peers) == 0 // a request that fails is no reason to replace a pod
	})
	for i, v := range suspects {
		v.Isolated = isolated[i]
	}
}
