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
)

// addressTimeout is how long a cloud may take to create a load balancer.
const addressTimeout = 5 * time.Minute

// reachable is how many pods have a Service. A stopped network keeps them, since others know their addresses.
func (d *decision) reachable(o *observation) int32 {
	if o.net.Spec.Peering == nil {
		return 0
	}
	return min(cmp.Or(o.net.Spec.Peering.Pods, 2), d.scale.Replicas)
}

// announced is the HOST:PORT at which other owners reach a pod; empty while it has none.
func (o *observation) announced(ordinal int32) string {
	want, s := o.net.Spec.Peering, o.peering[ordinal]
	if want == nil || s == nil || string(s.Spec.Type) != want.Type || len(s.Spec.Ports) == 0 {
		return ""
	}
	host, port := desired.WithOrdinal(want.Host, ordinal), s.Spec.Ports[0].NodePort
	if s.Spec.Type == corev1.ServiceTypeLoadBalancer {
		host, port = cmp.Or(host, balancerAddress(s)), desired.PeerPort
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

// announcements are the lines "ORDINAL HOST:PORT" of the pods that have an address.
func (d *decision) announcements(o *observation) (lines []string) {
	for ordinal := range d.reachable(o) {
		if address := o.announced(ordinal); address != "" {
			lines = append(lines, fmt.Sprintf("%d %s", ordinal, address))
		}
	}
	return lines
}

// syncPeering removes and applies the Services of spec.peering. It is not part of the workload: a quota of load balancers must not block the pods.
func (p *pass) syncPeering(ctx context.Context) (err error) {
	wanted := p.d.reachable(p.o)
	for _, ordinal := range slices.Sorted(maps.Keys(p.o.peering)) {
		if ordinal >= wanted && err == nil {
			err = p.r.remove(ctx, p.o.net, p.o.peering[ordinal].DeepCopy())
		}
	}
	for ordinal := int32(0); ordinal < wanted && err == nil; ordinal++ {
		err = p.r.apply(ctx, p.o.net, desired.PeeringService(p.o.net, ordinal), p.found)
	}
	return err
}

// diagnosePeering reports Services without an address, and nodes that cannot work with other owners.
func (r *Reconciler) diagnosePeering(o *observation, d *decision, found *problems) {
	for ordinal := range d.reachable(o) {
		s, name := o.peering[ordinal], desired.PeeringName(o.net.Name, ordinal)
		switch {
		case o.announced(ordinal) != "" && (s.Spec.Type == corev1.ServiceTypeNodePort || balancerAddress(s) != ""):
		case s == nil || string(s.Spec.Type) != o.net.Spec.Peering.Type || r.Now().Sub(s.CreationTimestamp.Time) < addressTimeout:
			*found = append(*found, policy.Problem{Reason: v1alpha1.ReasonWaitingForAddress, Message: "Service " + name + " has no address yet", Passes: true})
		default:
			found.add(v1alpha1.ReasonWaitingForAddress, "Service %s has had no address for 5 min: a quota? Lower peering.pods, or use NodePort", name)
		}
	}
	old := o.ordinals(func(v *podView) bool {
		return v.node != nil && v.node.State == policy.StateRunning && v.node.ListenPort == 0 && !o.outdated(v, &d.templates)
	})
	if len(old) > 0 && !d.templateChanging && (o.net.Spec.Join != nil || o.net.Spec.Peering != nil) {
		found.add(v1alpha1.ReasonInvalidSpec, "the image of %s is too old for spec.join and spec.peering: set spec.image to a newer release", policy.Names(old))
	}
}
