// Package problem describes what the owner of a network has to solve. Problems become the condition Degraded.
package problem

import (
	"fmt"
	"slices"

	"github.com/posnet/posnet/controllers/policy"
)

// BlockedError ends the steps of a reconcile with a problem.
type BlockedError struct{ policy.Problem }

func (e *BlockedError) Error() string { return e.Reason + ": " + e.Message }

// Blocked returns a [BlockedError] with a new problem.
func Blocked(reason, format string, args ...any) error {
	return &BlockedError{New(reason, format, args...)}
}

// List are for the owner to solve, the most important first. They become the Degraded condition.
type List []policy.Problem

// New returns a problem with a formatted message. reason is a heading of docs/troubleshooting.md.
func New(reason, format string, args ...any) policy.Problem {
	return policy.Problem{Reason: reason, Message: fmt.Sprintf(format, args...)}
}

// Add appends a new problem.
func (p *List) Add(reason, format string, args ...any) {
	*p = append(*p, New(reason, format, args...))
}

// Has reports whether one of the problems has the given reason.
func Has(found List, reason string) bool {
	return slices.ContainsFunc(found, func(one policy.Problem) bool { return one.Reason == reason })
}
