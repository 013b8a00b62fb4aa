package peering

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
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/policy"
)

// KnownAddresses are the HOST:PORT at which other owners know the pods, by ordinal.
type KnownAddresses map[int32]string

// knownAddresses reads the record. An invalid one is ignored, and written again.
func (in *Input) knownAddresses() KnownAddresses {
	for _, holder := range in.RecordHolders() {
		if known := kube.ReadRecord[KnownAddresses](holder, desired.AnnouncedAnnotation); known != nil {
			return known
		}
	}
	return KnownAddresses{}
}

// port is that of an ordinal's address; 0 if it has none.
func (k KnownAddresses) port(ordinal int32) int32 {
	_, text, _ := net.SplitHostPort(k[ordinal])
	port, err := strconv.ParseUint(text, 10, 16)
	if err != nil {
		return 0
	}
	return int32(port)
}

// cutOff reports whether the chain has validators of other owners, and none of them is heard.
func (in *Input) cutOff() bool {
	others := in.Validators.Others()
	return len(others) > 0 && !slices.ContainsFunc(others, chainclient.Validator.Present)
}

// applyPeeringService applies the Service of a pod. Unless the spec fixes its node port, it asks for knownPort, and
// takes any other if that is refused. restored reports that the Service has got knownPort back.
func (s *Syncer) applyPeeringService(
	ctx context.Context, in *Input, ordinal, knownPort int32,
) (restored bool, found problem.List, err error) {
	want := desired.PeeringService(in.Network, ordinal)
	portIsFree := want.Spec.Type == corev1.ServiceTypeNodePort && want.Spec.Ports[0].NodePort == 0
	live := in.PeeringServices[ordinal]
	hasKnownPort := live != nil && len(live.Spec.Ports) > 0 && live.Spec.Ports[0].NodePort == knownPort
	changesType := live != nil && live.Spec.Type != want.Spec.Type

	if portIsFree && knownPort != 0 && knownPort != desired.PeerPort && !changesType {
		asBefore := want.DeepCopy()
		asBefore.Spec.Ports[0].NodePort = knownPort
		found, err = s.Objects.Apply(ctx, asBefore)
		if !apierrors.IsInvalid(err) { // else another Service has the port, or it is out of range
			return !hasKnownPort, found, err
		}
	}
	found, err = s.Objects.Apply(ctx, want)
	return false, found, err
}

// recordAddresses notes the current addresses of some pods. A changed one replaces the known one only while the
// other owners are connected, and so learn it.
func (s *Syncer) recordAddresses(ctx context.Context, in *Input, ordinals []int32) error {
	known := in.knownAddresses()
	othersLearn := in.Genesis == nil || in.Chain != nil && !in.cutOff()
	for _, ordinal := range ordinals {
		if address := in.Peers.Announced(ordinal); address != "" && (known[ordinal] == "" || othersLearn) {
			known[ordinal] = address
		}
	}
	if len(known) == 0 {
		return nil
	}

	for _, holder := range in.RecordHolders() {
		if err := s.annotateAddresses(ctx, holder, known); err != nil {
			return err
		}
	}
	return nil
}

func (s *Syncer) annotateAddresses(ctx context.Context, holder client.Object, known KnownAddresses) error {
	next, err := kube.WithRecord(holder, desired.AnnouncedAnnotation, known)
	if err != nil || maps.Equal(next.GetAnnotations(), holder.GetAnnotations()) {
		return err
	}

	// Without optimistic locking: earlier steps write to the same object, and the patch has only our own key.
	err = s.Objects.Writer("patch", next).Patch(ctx, next, client.MergeFrom(holder), client.FieldOwner(kube.FieldOwner))
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("record the addresses of the pods in %s: %w", kube.ObjectName(holder), err)
	}
	return nil
}

// DiagnoseChangedAddresses reports that the other owners are away while the pods are not where they know them.
func (in *Input) DiagnoseChangedAddresses(pods int32) (found problem.List) {
	if !in.cutOff() {
		return nil
	}

	known := in.knownAddresses()
	var changes []string
	for ordinal := range pods {
		before, now := known[ordinal], in.Peers.Announced(ordinal)
		if before != "" && now != "" && before != now {
			changes = append(changes, fmt.Sprintf("validator %d moved from %s to %s", ordinal, before, now))
		}
	}
	if len(changes) > 0 {
		found.Add(v1alpha1.ReasonAddressChanged,
			"no other owner is connected, and %s: restore the address in spec.peering, "+
				"or send the others a new invitation from kubectl exec %s -- posnet invite",
			policy.FirstOf(changes, 2, ", ", "%s"), desired.PodName(in.Network.Name, 0))
	}
	return found
}
