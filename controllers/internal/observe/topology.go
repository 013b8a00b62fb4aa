package observe

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/internal/lists"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/controllers/parallel"
	"github.com/posnet/posnet/node/httpapi/api"
)

// ZoneTTL is how long the zone of a machine is remembered. Nodes are not watched: a cluster may have thousands.
const ZoneTTL = 5 * time.Minute

// observeZones finds the zone of each pod: in its labels, where newer clusters copy it, else in those of its machine.
func (r *Reader) observeZones(ctx context.Context, o *view.Observation) error {
	m := r.Memory
	zones := map[string]view.Zone{}
	for _, v := range o.Pods {
		machine := v.Pod.Spec.NodeName
		v.Zone = view.Zone{Name: v.Pod.Labels[corev1.LabelTopologyZone]}
		if v.Zone.Name != "" || machine == "" {
			continue
		}

		zone := cmp.Or(zones[machine], m.zones[machine])
		if r.Now().Sub(zone.Read) >= ZoneTTL {
			zone = r.readZone(ctx, machine, zone)
		}
		zones[machine] = zone
		v.Zone = zone
	}
	m.zones = zones
	return nil
}

// readZone keeps an earlier answer if the request fails. Only a condition needs the zone, so no step fails for it.
func (r *Reader) readZone(ctx context.Context, machine string, last view.Zone) view.Zone {
	node := &corev1.Node{}
	err := r.Objects.APIReader.Get(ctx, client.ObjectKey{Name: machine}, node)
	forbidden := apierrors.IsForbidden(err)
	if client.IgnoreNotFound(err) == nil || forbidden {
		return view.Zone{Name: node.Labels[corev1.LabelTopologyZone], Read: r.Now(), Forbidden: forbidden}
	}

	if last != (view.Zone{}) {
		return last // an earlier failure too: each new text would be a write of status
	}
	return view.Zone{Failure: fmt.Sprintf("the zone of machine %s cannot be read: %v", machine, err)}
}

// maxRelaysAsked limits the requests for peers. Further pods with an address are assumed to relay while they vote.
const maxRelaysAsked = 8

// queryPeers asks for the connections of the pods that others can dial, and of one that only dials out. That one has a
// direct connection to another owner's node only if the node can be dialled. On a private network, the answers also show
// whether the pods are admitted, and which peers are not private.
func (r *Reader) queryPeers(ctx context.Context, o *view.Observation) error {
	r.markIsolated(ctx, o.Cluster())
	if len(o.Validators().Others()) == 0 && !o.Private {
		return nil
	}

	candidates := o.Pods.WithGenesis()
	if o.Private { // a node does not list its peers while it starts, and a newcomer may start for long
		candidates = lists.Filter(candidates, func(v *view.Pod) bool { return !v.InState(api.StateStarting) })
	}

	asked := lists.Filter(candidates, func(v *view.Pod) bool { return o.Peers().Announced(v.Ordinal) != "" })
	asked = asked[:min(len(asked), maxRelaysAsked)]
	dialOut := lists.Filter(candidates, func(v *view.Pod) bool { return o.Peers().Announced(v.Ordinal) == "" })
	if len(dialOut) > 0 {
		now := r.Now() // a pod that has just started lacks connections
		asked = append(asked, slices.MaxFunc(dialOut, func(a, b *view.Pod) int {
			return cmp.Compare(a.ReadyFor(now), b.ReadyFor(now))
		}))
	}

	type answer struct {
		peers chainclient.Peers
		err   error
	}
	answers := parallel.Map(asked, func(v *view.Pod) answer {
		peers, err := r.Nodes.Peers(ctx, v.Pod.Status.PodIP, v.Token.Value)
		return answer{peers, err}
	})

	for i, v := range asked {
		if err := answers[i].err; err != nil {
			recordFailure(o, "the peers of "+v.Pod.Name, err)
			continue
		}
		v.Peers = &answers[i].peers
	}
	return nil
}
