package observe

import (
	"cmp"
	"context"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/restoring"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/node/httpapi/api"
)

// observeRestore finds out how far the network is with spec.restore.
func (r *Reader) observeRestore(_ context.Context, o *view.Observation) error {
	n := o.Network
	in := restoring.Input{
		Network:    n.Name,
		Namespace:  n.Namespace,
		Spec:       n.Spec.Restore,
		Record:     kube.ReadRecord[*restoring.Record](o.Validators().HistoryHolder(), desired.RestoreAnnotation),
		Genesis:    cmp.Or(o.Cluster().KnownGenesisHash(), o.Cluster().GenesisDecision().Hash),
		Stored:     o.Genesis != nil,
		New:        o.StatefulSet == nil,
		InTemplate: o.StatefulSet != nil && desired.Restores(&o.StatefulSet.Spec.Template.Spec),
		Quorum:     o.Chain != nil && o.Chain.Host != "" && o.Chain.Status.Height > 0 && o.Chain.SeesQuorum(),
		Lost:       view.DegradedFor(&n.Status, v1alpha1.ReasonChainLost),
		Reached:    uint64(view.HighestBlock(&n.Status).Height),
		Recovering: o.Recovery.UnderWay(),
		Shared:     o.Validators().Shared(),
	}
	for ordinal := range o.Cluster().CurrentReplicas() {
		in.Pods = append(in.Pods, restoringPod(o.PodTemplate(), ordinal, r.Now()))
	}
	o.Restore = restoring.Decide(in)
	return nil
}

func restoringPod(pt *view.PodTemplate, ordinal int32, now time.Time) restoring.Pod {
	p := restoring.Pod{Name: desired.PodName(pt.Network.Name, ordinal)}
	v := pt.Pod(ordinal)
	if v == nil {
		return p
	}

	p.Failure = view.RestoreFailure(v, now)
	p.Outdated = !view.GenerationObserved(pt.StatefulSet) || pt.Outdated(v)
	if v.HasChain() || v.InState(api.StateAwaitingGenesis) {
		p.Answers, p.Height, p.KnownKeys = true, v.Node.Height, v.StoppedAsDouble()
	}
	return p
}
