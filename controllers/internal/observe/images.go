package observe

import (
	"context"

	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/controllers/parallel"
)

// observeImages finds the nodes that clients refuse. Only an answer about the chain shows that, and it holds until the node
// restarts. A request that fails shows nothing, and the next reconcile repeats it.
func (r *Reader) observeImages(ctx context.Context, cl *view.Cluster) {
	known := map[string]bool{}
	var unknown []*view.Pod
	for _, v := range cl.Pods {
		tooOld, hasAnswered := r.Memory.tooOld[v.Process()]
		switch {
		case hasAnswered:
			v.LacksLosses, known[v.Process()] = tooOld, tooOld
		case v.HasChain() && !cl.MayBeStranger(v):
			unknown = append(unknown, v)
		}
	}

	type answer struct {
		tooOld bool
		err    error
	}
	answers := parallel.Map(unknown, func(v *view.Pod) answer {
		tooOld, err := r.Nodes.TooOld(ctx, v.Pod.Status.PodIP, v.Token.Value)
		return answer{tooOld, err}
	})
	for i, v := range unknown {
		if a := answers[i]; a.err == nil {
			v.LacksLosses, known[v.Process()] = a.tooOld, a.tooOld
		}
	}

	r.Memory.tooOld = known
}
