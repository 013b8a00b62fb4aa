package controllers_test

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/hack/testing/scenario"
)

const (
	randomSequences, shortRandomSequences = 2000, 16
	stepsPerSequence                      = 4
	// patientRounds is how many rounds a network gets to settle. Idle rounds take minutes, so they add up to hours.
	patientRounds = 80
)

// Whatever people and clusters do, the promises in random_promises_test.go hold, and the network settles.
func TestRandomSequencesKeepTheChainAndATrueStatus(t *testing.T) {
	t.Parallel()
	count := uint64(randomSequences)
	if testing.Short() {
		count = shortRandomSequences
	}
	first, count, err := scenario.Seeds(count)
	if err != nil {
		t.Fatal(err)
	}

	var sequences, rounds, lostKeys atomic.Int64
	t.Cleanup(func() {
		t.Logf("%d sequences from seed %d: %d reconciles, %d volumes lost", sequences.Load(), first, rounds.Load(), lostKeys.Load())
	})

	const workers = 4
	for worker := range uint64(workers) {
		t.Run(fmt.Sprint("worker ", worker), func(t *testing.T) {
			t.Parallel()
			for i := worker; i < count; i += workers {
				s := runScenario(t, scenario.New(first+i, stepsPerSequence, scenario.All))
				sequences.Add(1)
				rounds.Add(int64(s.reconciles))
				lostKeys.Add(int64(len(s.destroyed)))
			}
		})
	}
}

// The operator once unstaked a validator of a halted chain that was only offline, while another one was lost.
func TestScalingDownAHaltedChainKeepsTheKeysOfAQuorum(t *testing.T) {
	t.Parallel()
	runScenario(t, scenario.Scenario{Seed: 742, Replicas: 4, SetDelay: 8, ReplacesLost: true, Steps: []scenario.Step{
		{Action: scenario.StopMachine, Pod: 2},
		{Action: scenario.Scale, Value: 1},
		{Action: scenario.LoseMachine, Pod: 0, Rounds: 5},
	}})
}

// runScenario starts a network, takes the steps, and lets it settle. A failure ends the test.
func runScenario(t *testing.T, plan scenario.Scenario) *simulation {
	s := newSimulation(t, plan)
	finished := false
	defer func() {
		if !finished {
			t.Logf("%s\nhistory:\n%s\nrepeat it with %s=%d %s=1",
				plan, strings.Join(s.history, "\n"), scenario.SeedVariable, plan.Seed, scenario.CountVariable)
		}
	}()

	if plan.Joins {
		s.joinOthers()
	}
	s.mustReach("Stable", scenario.Stable)
	for _, step := range plan.Steps {
		s.take(step)
	}
	s.settle()
	finished = true
	return s
}

// take does what a step says, and lets the operator work for the step's rounds.
func (s *simulation) take(step scenario.Step) {
	if step.Action == scenario.ResetPod {
		s.mustReach("Stable or Stalled", settled)
		if !scenario.AllowsReset(s.Network()) {
			s.note("the status allows no reset")
			return
		}
	}

	s.note("%s", step)
	switch step.Action {
	case scenario.ResetPod: // only the status protects the chain here
		s.deleteClaim(step.Pod)
		s.KillPod(step.Pod)
	case scenario.DeletePod:
		s.deletePodWithCare(step.Pod)
	case scenario.DeleteClaim:
		if s.keepsItsVolume(step.Pod) || s.canSpare(step.Pod) {
			s.deleteClaim(step.Pod)
		}
	case scenario.LoseMachine:
		if s.canSpare(step.Pod) {
			s.loseMachine(step.Pod)
		}
	case scenario.StopMachine:
		if !s.claimIsBeingDeleted(step.Pod) || s.canSpare(step.Pod) {
			s.stopMachine(step.Pod)
		}
	case scenario.StartMachines:
		s.startMachines()
	case scenario.StopNetwork:
		s.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Stopped = true })
		defer s.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Stopped = false })
	case scenario.Wait:
		s.Clock = s.Clock.Add(10 * time.Minute)
	case scenario.RestartOperator:
		s.restartOperator()
	case scenario.CrashOperator:
		s.writesUntilCrash = int(step.Value)
	default:
		s.Edit(func(n *v1alpha1.PoSNetwork) { step.Edit(&n.Spec) })
	}

	for range step.Rounds {
		s.round()
	}
}

func settled(n *v1alpha1.PoSNetwork) bool { return scenario.Stable(n) || scenario.Stalled(n) }

// settle checks that the network becomes Stable or Stalled by itself, and Stable once a person has removed the causes.
func (s *simulation) settle() {
	s.mustReach("Stable or Stalled", settled)
	if scenario.Stable(s.Network()) {
		return
	}

	s.note("a person removes the causes")
	curable := s.repair()
	if !curable {
		return
	}
	s.mustReach("Stable", func(n *v1alpha1.PoSNetwork) bool {
		if n.Status.Reason == v1alpha1.ReasonRolloutBlocked {
			retryTemplate(s.Cluster)
		}
		return scenario.Stable(n)
	})
}

// retryTemplate follows the manual for a template whose failed pod no longer exists.
func retryTemplate(w *fakecluster.Cluster) {
	set := w.Set()
	delete(set.Annotations, desired.TemplatesAnnotation)
	w.Must(w.API.Update(w.T.Context(), set))
}

// repair follows the manual. It returns false if the keys of a quorum would have to be copied first.
func (s *simulation) repair() (curable bool) {
	s.startMachines()
	s.Edit(func(n *v1alpha1.PoSNetwork) {
		n.Spec.Image.Tag = ""
		if !s.declaresStake() {
			n.Spec.Validators.Overrides = nil
		}
		metav1.SetMetaDataAnnotation(&n.ObjectMeta, policy.HaltAllowedAnnotation, "true")
	})

	// The operator sees the chain only through its own pods, and replaces no validator without it.
	replacesLost := s.plan.ReplacesLost && s.hasMachineLeft()
	for ordinal := range int32(maxSimulatedPods) {
		switch {
		case s.machines[ordinal].lost:
			if !replacesLost {
				s.deleteClaim(ordinal)
			}
			s.forceDeletePod(ordinal)
		case s.claimIsBeingDeleted(ordinal):
			if !s.canSpare(ordinal) {
				return false
			}
			s.KillPod(ordinal)
		}
	}
	return true
}

// deletePodWithCare deletes a pod, unless that would delete a volume that the quorum needs.
func (s *simulation) deletePodWithCare(ordinal int32) {
	if !s.claimIsBeingDeleted(ordinal) || s.canSpare(ordinal) {
		s.KillPod(ordinal)
	}
}

// mustReach runs rounds until the operator has written a status that is accepted. Time passes faster while nothing happens.
func (s *simulation) mustReach(what string, accepts func(*v1alpha1.PoSNetwork) bool) {
	pause := 2 * time.Minute
	for range patientRounds {
		reported := s.round()
		if reported && accepts(s.Network()) {
			return
		}

		if s.idle() {
			s.Clock = s.Clock.Add(pause)
			pause = min(2*pause, 30*time.Minute)
		}
	}
	s.T.Fatalf("the network does not become %s", what)
}
