package podfailure

import (
	"cmp"
	"regexp"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/pkg/program/termination"
)

const oomKilled = "OOMKilled"

// programError matches what a program prints last if it fails: its error, or the panic above the stack traces. An error
// of a database continues on indented lines.
var programError = regexp.MustCompile(`(?m)^(?:posnet|posnet-operator|panic|fatal error): .+(?:\n[ \t].+)*`)

// Termination is how a container has ended.
type Termination struct {
	ExitCode int32
	// OutOfMemory means that it was killed because it exceeded its memory limit.
	OutOfMemory bool
	// Error is the program's error in the termination message; empty if there is none. It may have several lines.
	Error string
	// Reason has the code of that error; zero if the program has given none.
	Reason termination.Reason
}

// LastTermination returns how a container has last ended, even if it runs again; nil if it never has.
func LastTermination(c *corev1.ContainerStatus) *Termination {
	terminated := cmp.Or(c.State.Terminated, c.LastTerminationState.Terminated)
	if terminated == nil {
		return nil
	}
	return readTermination(terminated)
}

func readTermination(terminated *corev1.ContainerStateTerminated) *Termination {
	return &Termination{
		ExitCode:    terminated.ExitCode,
		OutOfMemory: terminated.Reason == oomKilled,
		Error:       programError.FindString(terminated.Message),
		Reason:      termination.Parse(terminated.Message),
	}
}

func (t *Termination) firstLine() string {
	line, _, _ := strings.Cut(t.Error, "\n")
	return line
}
