package controllers

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net"
	"slices"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/httpapi/api"
)

// addressTimeout is how long a cloud may take to create a load balancer.
const addressTimeout = 5 * time.Minute

// peeringPods is how many pods have a Service. A stopped network keeps them, since others know their addresses.
func peeringPods(n *v1alpha1.PoSNetwork, replicas int32) int32 {
	if n.Spec.Peering == nil {
		return 0
	}
	return min(cmp.Or(n.Spec.Peering.Pods, 2), replicas)
}

// announced is the HOST:PORT at which other owners reach a pod; empty while it has none.
func (o *observation) announced(ordinal int32) string {
	want, s := o.net.Spec.Peering, o.peering[ordinal]
	if want == nil || s == nil || string(s.Spec.Type) != want.Type || len(s.Spec.Ports) == 0 {
		return ""
	}
	host, port := desired.WithOrdinal(want.Host, ordinal), s.Spec.Ports[0].NodePort
	if s.Spec.Type == corev1.ServiceTypeLoadBalancer {
		host, port = cmp.Or(host, balancerAddress(s)), s.Spec.Ports[0].Port
	}
	if host == "" || port == 0 {
		return ""
	}
	return net.JoinHostPort(host, strconv.Itoa(int(port)))
}

func balancerAddress(s *corev1.Service) string {
	if list := s.Status.LoadBalancer.Ingress; len(list) > 0 {
		return cmp.Or(list[0].Hostname, list[0].IP)
	}
	return ""
}

// announcements are the lines "ORDINAL HOST:PORT" of those of the first pods that have an address.
func (o *observation) announcements(pods int32) (lines []string) {
	for ordinal := range pods {
		if address := o.announced(ordinal); address != "" {
			lines = append(lines, fmt.Sprintf("%d %s", ordinal, address))
		}
	}
	return lines
}

// syncPeeringServices removes and applies the Services of spec.peering. They are not part of the workload: a quota of
// load balancers must not block the pods.
func (r *Reconciler) syncPeeringServices(ctx context.Context, o *observation, wanted int32) (found problems, err error) {
	for _, ordinal := range slices.Sorted(maps.Keys(o.peering)) {
		if ordinal < wanted {
			continue
		}
		if err := r.remove(ctx, o.net, o.peering[ordinal].DeepCopy()); err != nil {
			return nil, err
		}
	}

	known := o.knownAddresses()
	var asObserved []int32
	var firstErr error // one refused Service does not block the others
	for ordinal := range wanted {
		restored, more, err := r.applyPeeringService(ctx, o, ordinal, known.port(ordinal))
		found = append(found, more...)
		firstErr = cmp.Or(firstErr, err)
		if !restored {
			asObserved = append(asObserved, ordinal)
		}
	}

	err = r.recordAddresses(ctx, o, asObserved)
	return found, cmp.Or(firstErr, err)
}

// diagnosePeeringServices reports the Services of the first pods that have no address.
func diagnosePeeringServices(o *observation, pods int32, now time.Time) (found problems) {
	for ordinal := range pods {
		s, name := o.peering[ordinal], desired.PeeringName(o.net.Name, ordinal)
		hasAddress := o.announced(ordinal) != "" && (s.Spec.Type == corev1.ServiceTypeNodePort || balancerAddress(s) != "")
		if hasAddress {
			continue
		}

		asDeclared := s != nil && string(s.Spec.Type) == o.net.Spec.Peering.Type
		if asDeclared && now.Sub(s.CreationTimestamp.Time) >= addressTimeout {
			found.add(v1alpha1.ReasonWaitingForAddress,
				"Service %s has had no address for 5 min: a quota? Lower peering.pods, or use NodePort", name)
			continue
		}
		found = append(found, policy.Problem{
			Reason: v1alpha1.ReasonWaitingForAddress, Message: "Service " + name + " has no address yet", Transient: true,
		})
	}
	return found
}

// diagnosePeeringImage reports nodes that are too old to work with other owners.
func diagnosePeeringImage(o *observation, templates templateResult) (found problems) {
	if templates.changing || o.net.Spec.Join == nil && o.net.Spec.Peering == nil {
		return nil
	}
	tooOld := o.ordinals(func(v *podView) bool {
		return v.inState(api.StateRunning) && v.node.ListenPort == 0 && !o.outdated(v, templates.Templates)
	})
	if len(tooOld) > 0 {
		found.add(v1alpha1.ReasonInvalidSpec,
			"the image of %s is too old for spec.join and spec.peering: set spec.image to a newer release", policy.Names(tooOld))
	}
	return found
}
