package controllers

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
	"github.com/posnet/posnet/controllers/parallel"
	"github.com/posnet/posnet/node/httpapi/api"
)

// zoneTTL is how long the zone of a machine is remembered. Nodes are not watched: a cluster may have thousands.
const zoneTTL = 5 * time.Minute

// knownZone is the zone of a machine, and when it was read.
type knownZone struct {
	name string // empty if the machine has none, or the operator may not read it
	read time.Time
	// forbidden means that the operator may not read Nodes, which is normal if it is limited to namespaces.
	forbidden bool
	// failure is why the zone has not been read yet; empty once it has.
	failure string
}

// observeZones finds the zone of each pod: in its labels, where newer clusters copy it, else in those of its machine.
func (r *Reconciler) observeZones(ctx context.Context, o *observation) error {
	m := r.memoryOf(o.net)
	zones := map[string]knownZone{}
	for _, v := range o.pods {
		machine := v.pod.Spec.NodeName
		v.zone = knownZone{name: v.pod.Labels[corev1.LabelTopologyZone]}
		if v.zone.name != "" || machine == "" {
			continue
		}

		zone := cmp.Or(zones[machine], m.zones[machine])
		if r.Now().Sub(zone.read) >= zoneTTL {
			zone = r.readZone(ctx, machine, zone)
		}
		zones[machine] = zone
		v.zone = zone
	}
	m.zones = zones
	return nil
}

// readZone keeps an earlier answer if the request fails. Only a condition needs the zone, so no step fails for it.
func (r *Reconciler) readZone(ctx context.Context, machine string, last knownZone) knownZone {
	node := &corev1.Node{}
	err := r.Reader.Get(ctx, client.ObjectKey{Name: machine}, node)
	forbidden := apierrors.IsForbidden(err)
	if client.IgnoreNotFound(err) == nil || forbidden {
		return knownZone{name: node.Labels[corev1.LabelTopologyZone], read: r.Now(), forbidden: forbidden}
	}

	if last != (knownZone{}) {
		return last // an earlier failure too: each new text would be a write of status
	}
	return knownZone{failure: fmt.Sprintf("the zone of machine %s cannot be read: %v", machine, err)}
}

// maxRelaysAsked limits the requests for peers. Further pods with an address are assumed to relay while they vote.
const maxRelaysAsked = 8

// queryPeers asks for the connections of the pods that others can dial, and of one that only dials out. That one has a
// direct connection to another owner's node only if the node can be dialled. On a private network, the answers also show
// whether the pods are admitted, and which peers are not private.
func (r *Reconciler) queryPeers(ctx context.Context, o *observation) error {
	if len(o.otherValidators()) == 0 && !o.private {
		return nil
	}

	candidates := o.withGenesis()
	if o.private { // a node does not list its peers while it starts, and a newcomer may start for long
		candidates = filter(candidates, func(v *podView) bool { return !v.inState(api.StateStarting) })
	}

	asked := filter(candidates, func(v *podView) bool { return o.announced(v.ordinal) != "" })
	asked = asked[:min(len(asked), maxRelaysAsked)]
	dialOut := filter(candidates, func(v *podView) bool { return o.announced(v.ordinal) == "" })
	if len(dialOut) > 0 {
		now := r.Now() // a pod that has just started lacks connections
		asked = append(asked, slices.MaxFunc(dialOut, func(a, b *podView) int {
			return cmp.Compare(a.readyFor(now), b.readyFor(now))
		}))
	}

	type answer struct {
		peers chainclient.Peers
		err   error
	}
	answers := parallel.Map(asked, func(v *podView) answer {
		peers, err := r.Nodes.Peers(ctx, v.pod.Status.PodIP, v.token.value)
		return answer{peers, err}
	})

	for i, v := range asked {
		if err := answers[i].err; err != nil {
			o.recordFailure("the peers of "+v.pod.Name, err)
			continue
		}
		v.peers = &answers[i].peers
	}
	return nil
}
