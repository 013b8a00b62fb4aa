// Package termination tells the operator why a program in a pod has ended, so that it need not read the error's words.
//
// The termination message of the container has a [Reason] as one line of JSON, and then the error as the program prints
// it. An operator that does not know the first line still finds the second. For an error without a reason, the program
// writes nothing, and Kubernetes takes the end of its log.
package termination

import (
	"encoding/json"
	"errors"
	"os"
	"strings"

	"github.com/posnet/posnet/pkg/program/terminal"
)

const (
	// path is the file from which Kubernetes reads the termination message. It keeps the last 4 KiB.
	path = "/dev/termination-log"
	// maxText limits each of the two texts of a message, in bytes.
	maxText = 1500
)

// The values of [Reason].Code. Later releases may add more.
const (
	UnknownUsage = "unknown_usage" // the program lacks a command or a flag
	NoRoom       = "no_room"       // a restore cannot fit its volume
	NoDatabase   = "no_database"   // an export cannot use the URL of its database
	BlocksPruned = "blocks_pruned" // no node has the blocks with which an export or a webhook continues
	NeedsAssets  = "needs_assets"  // a webhook has neither --asset nor a cursor file that has followed POS
	CursorLost   = "cursor_lost"   // the cursor file of a webhook is of no more use
	Loss         = "loss"          // a webhook has stopped at a loss, until --undone acknowledges it
	RepeatedLoss = "repeated_loss" // the same, but --undone has acknowledged an earlier loss at that height
)

// Reason is a code with its facts. The zero value means that the program has given none.
type Reason struct {
	Code string `json:"code"`
	// Cause is the error without its remedy for the command line, to be shown. If it is empty, the whole error is shown.
	Cause string `json:"cause,omitempty"`
	// Height is the first lost height, with [Loss] and [RepeatedLoss].
	Height uint64 `json:"height,omitempty"`
}

type reasonedError struct {
	error
	reason Reason
}

func (e reasonedError) Unwrap() error { return e.error }

// With adds a reason to an error, whose text stays.
func With(err error, reason Reason) error { return reasonedError{err, reason} }

// Message returns the termination message for the error of posnet; empty if that has no reason.
func Message(err error) string {
	reasoned, ok := errors.AsType[reasonedError](err)
	if !ok {
		return ""
	}

	reason := reasoned.reason
	reason.Cause = printable(reason.Cause)
	line, _ := json.Marshal(reason) // it has only texts and numbers
	return string(line) + "\nposnet: " + printable(err.Error()) + "\n"
}

func printable(text string) string {
	text = terminal.Message(text)
	return strings.ToValidUTF8(text[:min(len(text), maxText)], "")
}

// Write leaves the [Message] of an error for Kubernetes, if this is the first process of a container. A command of
// kubectl exec must not: its error would hide the one with which the container ends later.
func Write(err error) {
	if message := Message(err); message != "" && os.Getpid() == 1 {
		replace(path, message)
	}
}

// replace creates no file: outside Kubernetes there is none. After a failure, Kubernetes takes the end of the log.
func replace(name, message string) {
	file, err := os.OpenFile(name, os.O_WRONLY|os.O_TRUNC, 0)
	if err != nil {
		return
	}
	defer file.Close()
	_, _ = file.WriteString(message)
}

// Parse returns the reason in a termination message. It is zero for the end of a log, where no record begins with a code.
func Parse(message string) (reason Reason) {
	line, _, _ := strings.Cut(message, "\n")
	if !strings.HasPrefix(line, `{"code":`) || json.Unmarshal([]byte(line), &reason) != nil {
		return Reason{}
	}
	return reason
}
