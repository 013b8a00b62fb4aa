package peering_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/controllers/internal/observe"
	"github.com/posnet/posnet/controllers/policy"
)

func TestFaultToleranceKnowsOwnersAndTheirRelays(t *testing.T) {
	t.Parallel()
	w, r, _ := fakecluster.Joined(t)
	w.WantCondition(fakecluster.Tolerant, metav1.ConditionTrue, v1alpha1.ReasonSurvivesOneLoss, "cannot see where the other validators run")

	w.Others[1].DialsOut, w.Others[2].DialsOut = true, true
	w.Rounds(r, 1)
	w.WantCondition(fakecluster.Tolerant, metav1.ConditionFalse, v1alpha1.ReasonOnlyRelay, "a node of owner acme is the only relay")

	w.Others[1].DialsOut, w.Others[2].Owner = false, "acme"
	w.Rounds(r, 1)
	w.WantCondition(fakecluster.Tolerant, metav1.ConditionFalse, v1alpha1.ReasonOwnerCritical, "without owner acme")
}

func TestFaultToleranceKnowsZonesWhereItMayReadThem(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	w.AddMachines("a", "b", "c", "a")
	r, reads := w.Operator(), 0
	w.UntilReady(r)
	w.WantCondition(fakecluster.Tolerant, metav1.ConditionFalse, v1alpha1.ReasonSharedZone, "zone a")

	w.Before = func(call string) error {
		if !strings.HasPrefix(call, "get *v1.Node ") {
			return nil
		}
		reads++
		return apierrors.NewForbidden(corev1.Resource("nodes"), "", errors.New("it is limited to namespaces"))
	}
	w.Rounds(w.Operator(), 3)
	w.WantHealthy()
	w.WantCondition(fakecluster.Tolerant, metav1.ConditionTrue, v1alpha1.ReasonSurvivesOneLoss, "any one machine, may stop")
	w.WantCondition(fakecluster.Tolerant, metav1.ConditionTrue, v1alpha1.ReasonSurvivesOneLoss, "may not read the zones")
	if reads != 4 {
		t.Errorf("four machines were read %d times", reads)
	}
}

func TestFaultToleranceIsUnknownWhileAZoneCannotBeRead(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	w.AddMachines("a", "b", "c", "a")
	failNodeReads := func(call string) error {
		if strings.HasPrefix(call, "get *v1.Node ") {
			return fakecluster.ErrDown
		}
		return nil
	}
	w.Before = failNodeReads
	r := w.Operator()
	w.UntilReady(r)
	w.WantHealthy()
	w.WantCondition(fakecluster.Tolerant, metav1.ConditionUnknown, v1alpha1.ReasonNotYetKnown,
		"machine-0 cannot be read: "+fakecluster.ErrDown.Error())

	w.Before = nil
	w.Rounds(r, 1)
	w.WantCondition(fakecluster.Tolerant, metav1.ConditionFalse, v1alpha1.ReasonSharedZone, "zone a")

	w.Before = failNodeReads // a zone that is known stays known
	w.RunFor(r, 2, observe.ZoneTTL)
	w.WantCondition(fakecluster.Tolerant, metav1.ConditionFalse, v1alpha1.ReasonSharedZone, "zone a")
}

func TestARolloutStopsTheOnlyRelayOnlyWithApproval(t *testing.T) {
	t.Parallel()
	w, r := fakecluster.Relaying(t, 1)
	w.WantCondition(fakecluster.Tolerant, metav1.ConditionFalse, v1alpha1.ReasonOnlyRelay, "validator 0 is the only relay")

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
	w.Rounds(r, 14)
	w.WantCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, v1alpha1.ReasonWaitingToRestart, "the chain would halt")
	if got := w.Tags(); got != "v1 v2 v2 v2" {
		t.Fatalf("without approval the pods have %s", got)
	}

	w.Edit(func(n *v1alpha1.PoSNetwork) {
		metav1.SetMetaDataAnnotation(&n.ObjectMeta, policy.HaltAllowedAnnotation, "true")
	})
	w.Rounds(r, 2)
	if got := w.Tags(); got != "v2 v2 v2 v2" {
		t.Errorf("with approval the pods have %s", got)
	}
}

func TestPodsSpreadOverZonesByDefault(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	spreads := func() bool {
		return slices.ContainsFunc(w.Set().Spec.Template.Spec.TopologySpreadConstraints, func(c corev1.TopologySpreadConstraint) bool {
			return c.TopologyKey == corev1.LabelTopologyZone && c.WhenUnsatisfiable == corev1.ScheduleAnyway
		})
	}
	if !spreads() {
		t.Error("a new network does not spread over zones")
	}
}
