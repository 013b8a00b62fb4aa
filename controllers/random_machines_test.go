package controllers_test

import (
	"context"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
)

// machine is the one that has the volume of an ordinal, and therefore runs its pod.
type machine struct {
	offSince time.Time // zero while it runs
	lost     bool      // it stays off, and its volume is gone
	pod      types.UID // the last pod that was seen on it
	starting int       // the rounds until that pod's node answers
}

func (m *machine) off() bool { return !m.offSince.IsZero() }

// unreachableTolerance is how long Kubernetes leaves pods on a machine that does not answer.
const unreachableTolerance = 5 * time.Minute

// podOf is the pod of an ordinal, which must not be changed; nil if there is none.
func (s *simulation) podOf(ordinal int32) *corev1.Pod {
	pods, err := s.Running()
	s.Must(err)
	name := desired.PodName(fakecluster.Name, ordinal)
	if i := slices.IndexFunc(pods, func(p corev1.Pod) bool { return p.Name == name }); i >= 0 {
		return &pods[i]
	}
	return nil
}

// claimOf is the volume claim of an ordinal; nil if there is none.
func (s *simulation) claimOf(ordinal int32) *corev1.PersistentVolumeClaim {
	claim := &corev1.PersistentVolumeClaim{}
	if !s.Get(desired.ClaimName(fakecluster.Name, ordinal), claim) {
		return nil
	}
	return claim
}

func (s *simulation) claimIsBeingDeleted(ordinal int32) bool {
	claim := s.claimOf(ordinal)
	return claim != nil && claim.DeletionTimestamp != nil
}

// keepsItsVolume reports whether a pod would keep its volume if the claim were deleted.
func (s *simulation) keepsItsVolume(ordinal int32) bool {
	pod := s.podOf(ordinal)
	return pod != nil && pod.Spec.NodeName != "" && pod.DeletionTimestamp == nil && !s.machines[ordinal].off()
}

// askedReplicas is the size of the StatefulSet; 0 if there is none.
func (s *simulation) askedReplicas() int32 {
	set := &appsv1.StatefulSet{}
	if !s.Get(fakecluster.Name, set) {
		return 0
	}
	return *set.Spec.Replicas
}

func (s *simulation) deleteClaim(ordinal int32) {
	if claim := s.claimOf(ordinal); claim != nil {
		s.Must(s.API.Delete(s.T.Context(), claim))
	}
}

func (s *simulation) forceDeletePod(ordinal int32) {
	if pod := s.podOf(ordinal); pod != nil {
		s.Must(s.API.Delete(s.T.Context(), pod.DeepCopy(), client.GracePeriodSeconds(0)))
	}
}

// deleteGracefully deletes as Kubernetes does: a pod stays until its kubelet has stopped it, and a volume claim until no
// pod on a machine uses it.
func (s *simulation) deleteGracefully(ctx context.Context, c client.WithWatch, o client.Object, opts ...client.DeleteOption) error {
	switch o.(type) {
	case *corev1.Pod:
		ordinal, _ := desired.Ordinal(fakecluster.Name, o.GetName())
		pod := s.podOf(ordinal)
		if pod == nil {
			break
		}
		s.checkPodDeletion(ordinal)
		if s.claimIsBeingDeleted(ordinal) {
			s.destroyKeys(ordinal)
		}

		grace := (&client.DeleteOptions{}).ApplyOptions(opts).GracePeriodSeconds
		if pod.Spec.NodeName == "" || grace != nil && *grace == 0 {
			s.remove(pod)
		} else {
			s.beginDeletion(pod, *pod.Spec.TerminationGracePeriodSeconds)
		}
		return nil

	case *corev1.PersistentVolumeClaim:
		ordinal, _ := desired.ClaimOrdinal(fakecluster.Name, o.GetName())
		claim := s.claimOf(ordinal)
		if claim == nil {
			break
		}
		if !s.keepsItsVolume(ordinal) {
			s.destroyKeys(ordinal)
		}
		s.beginDeletion(claim, 0)
		return nil
	}
	return c.Delete(ctx, o, opts...)
}

// beginDeletion sets the deletion timestamp of an object, by the clock of the cluster.
func (s *simulation) beginDeletion(o client.Object, graceSeconds int64) {
	if o.GetDeletionTimestamp() != nil {
		return
	}
	_, resource, err := s.Objects.Resource(o)
	s.Must(err)
	stored, err := s.Objects.Get(resource, fakecluster.Namespace, o.GetName())
	s.Must(err)
	next := stored.(client.Object)
	next.SetDeletionTimestamp(new(metav1.NewTime(s.Clock.Add(time.Duration(graceSeconds) * time.Second))))
	next.SetDeletionGracePeriodSeconds(&graceSeconds)
	s.Must(s.Objects.Update(resource, next, fakecluster.Namespace))
	s.Stale = true
}

func (s *simulation) remove(o client.Object) {
	_, resource, err := s.Objects.Resource(o)
	s.Must(err)
	s.Must(s.Objects.Delete(resource, o.GetNamespace(), o.GetName()))
	s.Stale = true
}

func (s *simulation) destroyKeys(ordinal int32) {
	if d := s.Disks[desired.ClaimName(fakecluster.Name, ordinal)]; d != nil {
		s.destroyed[d.AccountKey.Public()] = true
	}
}

// stopMachine turns off the machine of a pod, if it has one. Half of the time the machine is then tainted as out of
// service, which removes the pod at once.
func (s *simulation) stopMachine(ordinal int32) {
	m, pod := &s.machines[ordinal], s.podOf(ordinal)
	if m.off() || pod == nil || pod.Spec.NodeName == "" {
		return
	}
	m.offSince = s.Clock
	s.Down[pod.Status.PodIP] = true
	s.SetMachineReady(ordinal, corev1.ConditionUnknown)
	if s.claimOf(ordinal).Spec.VolumeName == "" {
		s.AddLocalVolume(ordinal, corev1.PersistentVolumeReclaimDelete) // only now, to keep other sequences fast
	}
	if s.claimIsBeingDeleted(ordinal) {
		s.destroyKeys(ordinal) // Kubernetes will delete its pod
	}

	if s.random.IntN(2) == 0 {
		s.note("the machine is tainted as out of service")
		s.forceDeletePod(ordinal)
	}
}

func (s *simulation) loseMachine(ordinal int32) {
	s.stopMachine(ordinal)
	if m := &s.machines[ordinal]; m.off() {
		m.lost = true
		s.destroyKeys(ordinal)
	}
}

// hasMachineLeft reports whether any pod of the StatefulSet has a machine that is not lost.
func (s *simulation) hasMachineLeft() bool {
	return slices.ContainsFunc(s.machines[:s.askedReplicas()], func(m machine) bool { return !m.lost })
}

func (s *simulation) startMachines() {
	for ordinal := range int32(maxSimulatedPods) {
		m := &s.machines[ordinal]
		if !m.off() || m.lost {
			continue
		}
		m.offSince = time.Time{}
		s.SetMachineReady(ordinal, corev1.ConditionTrue)
		delete(s.Unplaced, ordinal)
		if pod := s.podOf(ordinal); pod != nil {
			delete(s.Down, pod.Status.PodIP)
		}
	}
}

// runMachines does what kubelets and the controllers of machines and volume claims do.
func (s *simulation) runMachines() {
	for ordinal := range int32(maxSimulatedPods) {
		if pod := s.podOf(ordinal); pod != nil && pod.Spec.NodeName != "" {
			s.runPod(ordinal, pod)
		}

		pod := s.podOf(ordinal)
		if pod != nil && pod.Spec.NodeName != "" {
			continue
		}
		if s.claimIsBeingDeleted(ordinal) {
			s.removeClaim(ordinal)
		}
		if s.machines[ordinal].off() {
			s.Unplaced[ordinal] = true
		}
	}
}

// removeClaim ends the deletion of a claim. The next volume of its ordinal is on a machine that runs.
func (s *simulation) removeClaim(ordinal int32) {
	claim := s.claimOf(ordinal)
	s.remove(claim)
	if name := claim.Spec.VolumeName; name != "" {
		s.remove(&corev1.PersistentVolume{Name: name})
		s.SetMachineReady(ordinal, corev1.ConditionTrue)
	}
	s.machines[ordinal] = machine{}
}

func (s *simulation) runPod(ordinal int32, pod *corev1.Pod) {
	m := &s.machines[ordinal]
	switch {
	case m.off():
		if s.Clock.Sub(m.offSince) >= unreachableTolerance {
			s.KillPod(ordinal)
		}
	case pod.DeletionTimestamp != nil:
		overdue := !s.Clock.Before(pod.DeletionTimestamp.Time)
		if overdue || s.random.IntN(3) > 0 {
			s.remove(pod)
		}
	case m.starting > 0:
		m.starting--
		s.Down[pod.Status.PodIP] = m.starting > 0
	}
}

// delayNewPods makes some nodes slow to start, once there is a chain.
func (s *simulation) delayNewPods() {
	for ordinal := range int32(maxSimulatedPods) {
		m, pod := &s.machines[ordinal], s.podOf(ordinal)
		if pod == nil || pod.UID == m.pod || pod.Spec.NodeName == "" {
			continue
		}
		m.pod = pod.UID
		m.starting = 0
		if s.Ledger != nil && s.random.IntN(4) == 0 {
			m.starting = 1 + s.random.IntN(2)
			s.Down[pod.Status.PodIP] = true
			s.Kubelet()
		}
	}
}

// podsChange reports whether a pod starts or ends on a machine that runs.
func (s *simulation) podsChange() bool {
	for ordinal := range int32(maxSimulatedPods) {
		m, pod := &s.machines[ordinal], s.podOf(ordinal)
		if pod != nil && !m.off() && (m.starting > 0 || pod.DeletionTimestamp != nil) {
			return true
		}
	}
	return false
}
