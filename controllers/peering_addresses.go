package controllers

import (
	"context"
	"fmt"
	"maps"
	"net"
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/policy"
)

// knownAddresses are the HOST:PORT at which other owners know the pods, by ordinal.
type knownAddresses map[int32]string

// addressHolders are the objects that record the known addresses, the preferred one first. They outlive the
// network, and are part of each backup. Owners who begin together exchange addresses before there is a genesis.
func (o *observation) addressHolders() (holders []client.Object) {
	if o.genesis != nil && !managedElsewhere(o.genesis.configMap) {
		holders = append(holders, o.genesis.configMap)
	}
	if c := o.claim(0); bound(c) {
		holders = append(holders, c)
	}
	return holders
}

// knownAddresses reads the record. An invalid one is ignored, and written again.
func (o *observation) knownAddresses() knownAddresses {
	for _, holder := range o.addressHolders() {
		if known := readRecord[knownAddresses](holder, desired.AnnouncedAnnotation); known != nil {
			return known
		}
	}
	return knownAddresses{}
}

// port is that of an ordinal's address; 0 if it has none.
func (k knownAddresses) port(ordinal int32) int32 {
	_, text, _ := net.SplitHostPort(k[ordinal])
	port, err := strconv.ParseUint(text, 10, 16)
	if err != nil {
		return 0
	}
	return int32(port)
}

// cutOff reports whether the chain has validators of other owners, and none of them is online.
func (o *observation) cutOff() bool {
	others := o.otherValidators()
	return len(others) > 0 && !slices.ContainsFunc(others, func(v chainclient.Validator) bool { return v.Online })
}

// applyPeeringService applies the Service of a pod. Unless the spec fixes its node port, it asks for knownPort, and
// takes any other if that is refused. restored reports that the Service has got knownPort back.
func (r *Reconciler) applyPeeringService(
	ctx context.Context, o *observation, ordinal, knownPort int32,
) (restored bool, found problems, err error) {
	want := desired.PeeringService(o.net, ordinal)
	portIsFree := want.Spec.Type == corev1.ServiceTypeNodePort && want.Spec.Ports[0].NodePort == 0
	live := o.peering[ordinal]
	hasKnownPort := live != nil && len(live.Spec.Ports) > 0 && live.Spec.Ports[0].NodePort == knownPort
	changesType := live != nil && live.Spec.Type != want.Spec.Type

	if portIsFree && knownPort != 0 && knownPort != desired.PeerPort && !changesType {
		asBefore := want.DeepCopy()
		asBefore.Spec.Ports[0].NodePort = knownPort
		found, err = r.apply(ctx, o.net, asBefore)
		if !apierrors.IsInvalid(err) { // else another Service has the port, or it is out of range
			return !hasKnownPort, found, err
		}
	}
	found, err = r.apply(ctx, o.net, want)
	return false, found, err
}

// recordAddresses notes the current addresses of some pods. A changed one replaces the known one only while the
// other owners are connected, and so learn it.
func (r *Reconciler) recordAddresses(ctx context.Context, o *observation, ordinals []int32) error {
	known := o.knownAddresses()
	othersLearn := o.genesis == nil || o.chain != nil && !o.cutOff()
	for _, ordinal := range ordinals {
		if address := o.announced(ordinal); address != "" && (known[ordinal] == "" || othersLearn) {
			known[ordinal] = address
		}
	}
	if len(known) == 0 {
		return nil
	}

	for _, holder := range o.addressHolders() {
		if err := r.annotateAddresses(ctx, holder, known); err != nil {
			return err
		}
	}
	return nil
}

func (r *Reconciler) annotateAddresses(ctx context.Context, holder client.Object, known knownAddresses) error {
	next, err := withRecord(holder, desired.AnnouncedAnnotation, known)
	if err != nil || maps.Equal(next.GetAnnotations(), holder.GetAnnotations()) {
		return err
	}

	// Without optimistic locking: earlier steps write to the same object, and the patch has only our own key.
	err = r.writer("patch", next).Patch(ctx, next, client.MergeFrom(holder), client.FieldOwner(FieldOwner))
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("record the addresses of the pods in %s: %w", objectName(holder), err)
	}
	return nil
}

// diagnoseChangedAddresses reports that the other owners are away while the pods are not where they know them.
func diagnoseChangedAddresses(o *observation, pods int32) (found problems) {
	if !o.cutOff() {
		return nil
	}

	known := o.knownAddresses()
	var changes []string
	for ordinal := range pods {
		before, now := known[ordinal], o.announced(ordinal)
		if before != "" && now != "" && before != now {
			changes = append(changes, fmt.Sprintf("validator %d moved from %s to %s", ordinal, before, now))
		}
	}
	if len(changes) > 0 {
		found.add(v1alpha1.ReasonAddressChanged,
			"no other owner is connected, and %s: restore the address in spec.peering, "+
				"or send the others a new invitation from `kubectl exec %s -- posnet invite`",
			policy.FirstOf(changes, 2, ", ", "%s"), desired.PodName(o.net.Name, 0))
	}
	return found
}
