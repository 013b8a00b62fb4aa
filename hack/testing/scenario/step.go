package scenario

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/posnet/posnet/api/v1alpha1"
)

// Action is what a person or a cluster does. Its value describes it, with POD and VALUE for the fields of a [Step].
type Action string

// Changes of the spec, which [Step.Edit] makes.
const (
	Scale          Action = "scale to VALUE pods"
	SetStake       Action = "declare VALUE POS for each pod"
	SetPodStake    Action = "declare VALUE POS for pod POD"
	ChangeTemplate Action = "request VALUE MiB of memory, with the default image"
	BreakTemplate  Action = "declare an image that does not exist"
)

// What happens to pods, machines and the operator.
const (
	DeletePod       Action = "delete pod POD"
	ResetPod        Action = "reset pod POD as soon as the status allows it"
	DeleteClaim     Action = "delete the volume claim of pod POD"
	StopNetwork     Action = "set spec.stopped for a while"
	StopMachine     Action = "turn off the machine of pod POD"
	StartMachines   Action = "turn on all machines that are off"
	LoseMachine     Action = "lose the machine of pod POD with its volume"
	Wait            Action = "wait for ten minutes"
	RestartOperator Action = "restart the operator"
	CrashOperator   Action = "kill the operator after VALUE more writes"
)

// All lists every action. Those that move stake are listed several times, so that they are drawn more often.
var All = []Action{
	Scale, Scale, Scale, SetStake, SetPodStake, SetPodStake, ChangeTemplate, BreakTemplate,
	DeletePod, ResetPod, ResetPod, ResetPod, DeleteClaim, StopNetwork, StopMachine, StartMachines, LoseMachine, LoseMachine,
	Wait, RestartOperator, CrashOperator,
}

// MissingTag is the image tag that [BreakTemplate] declares.
const MissingTag = "missing"

// Step is an action with its arguments.
type Step struct {
	Action Action
	// Pod is an ordinal below the declared number of pods. The pod may not exist yet.
	Pod   int32
	Value int32
	// Rounds is for how many reconciles the operator works before the next step.
	Rounds int
}

// String describes the action.
func (s Step) String() string {
	return strings.NewReplacer("POD", fmt.Sprint(s.Pod), "VALUE", fmt.Sprint(s.Value)).Replace(string(s.Action))
}

// Edit makes the step's change to a spec. It does nothing for other steps.
func (s Step) Edit(spec *v1alpha1.PoSNetworkSpec) {
	stake := v1alpha1.POS(fmt.Sprint(s.Value))
	switch s.Action {
	case Scale:
		spec.Validators.Replicas = new(s.Value)
	case SetStake:
		spec.Validators.Stake = stake
		spec.Validators.Overrides = nil
	case SetPodStake:
		overrides := slices.DeleteFunc(spec.Validators.Overrides, func(o v1alpha1.StakeOverride) bool { return o.Ordinal == s.Pod })
		overrides = append(overrides, v1alpha1.StakeOverride{Ordinal: s.Pod, Stake: stake})
		spec.Validators.Overrides = overrides
	case ChangeTemplate:
		spec.Image.Tag = ""
		memory := resource.MustParse(fmt.Sprintf("%dMi", s.Value))
		spec.Resources = &v1alpha1.ResourcesSpec{Requests: map[string]resource.Quantity{"memory": memory}}
	case BreakTemplate:
		spec.Image.Tag = MissingTag
	}
}
