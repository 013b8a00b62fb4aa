package companion

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
)

// Messages that all kinds of companion share.
const (
	// Unchecked is the message in a reconcile that has ended before it could run the companion.
	Unchecked = "the operator cannot check it until the problem in the condition Degraded is solved"
	// AwaitsGenesis is the message while the network has no genesis.
	AwaitsGenesis = "it starts when the genesis exists"
	// Stopped is the message while the network is stopped.
	Stopped = "it is stopped with the network"
	// NoAnswer is the message if its pod runs, and a request for its status fails.
	NoAnswer = "it does not answer the operator at port 9464"
	// CannotRun precedes a [State].Problem.
	CannotRun = "it cannot run as declared: "
)

// HeldMessage is that of a companion which waits after a restore. It names what would keep it from starting afterwards.
func HeldMessage(why string, state State) string {
	if state.Problem == "" {
		return why
	}
	return why + "; before that, solve this: " + state.Problem
}

// MaxNamed is how many companions the message of a condition describes.
const MaxNamed = 3

// severities are the unhealthy states, the worst first, with the condition that each gives. The states of a desk have
// the same names as those of a delivery.
var severities = []struct {
	state  string
	status metav1.ConditionStatus
	reason string
}{
	{v1alpha1.DeliveryFailing, metav1.ConditionFalse, v1alpha1.ReasonFailing},
	{v1alpha1.DeliveryBehind, metav1.ConditionFalse, v1alpha1.ReasonBehind},
	{v1alpha1.DeliveryStopped, metav1.ConditionUnknown, v1alpha1.ReasonStopped},
	{v1alpha1.DeliveryHeld, metav1.ConditionUnknown, v1alpha1.ReasonHeld},
	{v1alpha1.DeliveryStarting, metav1.ConditionUnknown, v1alpha1.ReasonNotYetKnown},
}

// Summary collects the states of several companions for one condition. The zero value is empty.
type Summary struct {
	messages map[string][]string // by state, in the order in which they were added
}

// Add records a companion, such as "desk main", with its state and message in the status of the network.
func (s *Summary) Add(name, state, message string) {
	if s.messages == nil {
		s.messages = map[string][]string{}
	}
	s.messages[state] = append(s.messages[state], name+": "+message)
}

// Worst returns the status and the reason that the worst state gives a condition, and describes the companions in that
// state. If all are healthy, the status is True, and the caller chooses the reason.
func (s *Summary) Worst() (status metav1.ConditionStatus, reason string, messages []string) {
	for _, severity := range severities {
		if messages := s.messages[severity.state]; len(messages) > 0 {
			return severity.status, severity.reason, messages
		}
	}
	return metav1.ConditionTrue, "", nil
}

// Unhealthy describes all companions that are not healthy, the worst first.
func (s *Summary) Unhealthy() (messages []string) {
	for _, severity := range severities {
		messages = append(messages, s.messages[severity.state]...)
	}
	return messages
}
