package scenario

import (
	"fmt"
	"math/rand/v2"
	"os"
	"strconv"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
)

// Scenario is a network and what happens to it once it is stable.
type Scenario struct {
	Seed uint64
	// Replicas is the number of pods at the start, each with 1000 POS.
	Replicas int32
	// SetDelay is the number of blocks until a change of stake counts.
	SetDelay int64
	// ReplacesLost is whether spec.validators.replaceLostAfter is set.
	ReplacesLost bool
	// Joins is whether the network joins a chain of other owners. SetDelay is then that chain's.
	Joins bool
	Steps []Step
}

// New returns the scenario of a seed. It has that many steps, which are drawn from actions.
func New(seed uint64, steps int, actions []Action) Scenario {
	random := rand.New(rand.NewPCG(seed, 0))
	s := Scenario{
		Seed:         seed,
		Replicas:     oneOf[int32](random, 4, 4, 4, 5),
		SetDelay:     oneOf[int64](random, 2, 4, 8),
		ReplacesLost: oneOf(random, false, true),
		Joins:        oneOf(random, false, false, false, true),
	}

	replicas := s.Replicas
	for range steps {
		step := Step{Action: oneOf(random, actions...), Pod: random.Int32N(replicas), Rounds: oneOf(random, 0, 1, 1, 2, 3, 5)}
		switch step.Action {
		case Scale:
			step.Value = oneOf[int32](random, 1, 2, 3, 4, 4, 5, 5, 6, 7)
			replicas = step.Value
		case SetStake:
			step.Value = oneOf[int32](random, 100, 500, 2000, 5000)
		case SetPodStake:
			step.Value = oneOf[int32](random, 0, 0, 300, 1400, 4000)
		case ChangeTemplate:
			step.Value = 65 + random.Int32N(32)
		case CrashOperator:
			step.Value = 1 + random.Int32N(3)
		}
		s.Steps = append(s.Steps, step)
	}
	return s
}

func oneOf[T any](random *rand.Rand, values ...T) T { return values[random.IntN(len(values))] }

// Declare sets the fields of a spec with which the network starts, apart from spec.join.
func (s Scenario) Declare(spec *v1alpha1.PoSNetworkSpec) {
	spec.Validators.Replicas = new(s.Replicas)
	if s.ReplacesLost {
		spec.Validators.ReplaceLostAfter = &metav1.Duration{Duration: 5 * time.Minute}
	}
	if !s.Joins {
		spec.Params.SetDelay = s.SetDelay
	}
}

// String lists the network and the steps, one per line.
func (s Scenario) String() string {
	lines := []string{fmt.Sprintf("seed %d: %d pods, setDelay %d, replaceLostAfter set: %t, joins other owners: %t",
		s.Seed, s.Replicas, s.SetDelay, s.ReplacesLost, s.Joins)}
	for i, step := range s.Steps {
		lines = append(lines, fmt.Sprintf("%d. %s, then %d rounds", i+1, step, step.Rounds))
	}
	return strings.Join(lines, "\n")
}

// The environment variables that select scenarios.
const (
	SeedVariable  = "POSNET_OPERATOR_SEED"
	CountVariable = "POSNET_OPERATOR_SEQUENCES"
)

// Seeds returns the first seed and the number of scenarios to run. Unless the environment sets them, they are 1 and
// defaultCount.
func Seeds(defaultCount uint64) (first, count uint64, err error) {
	first, err = numberIn(SeedVariable, 1)
	if err != nil {
		return 0, 0, err
	}
	count, err = numberIn(CountVariable, defaultCount)
	return first, count, err
}

func numberIn(variable string, unset uint64) (uint64, error) {
	text := os.Getenv(variable)
	if text == "" {
		return unset, nil
	}
	number, err := strconv.ParseUint(text, 10, 63)
	if err != nil {
		return 0, fmt.Errorf("read %s: %w", variable, err)
	}
	return number, nil
}
