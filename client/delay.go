package client

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// maxDelayLength is how many characters of a node's text an error repeats.
const maxDelayLength = 500

// delay is the reason that a node gave last for why the transaction of a call is still pending, such as a halted chain.
// If the call ends without an outcome, as after a timeout, its error includes that reason.
type delay struct{ reason string }

// note records an answer, which is nil if the request has failed. A pending answer without a reason keeps the last
// one, because not every node knows it.
func (d *delay) note(outcome *api.Outcome) {
	if outcome == nil {
		return
	}
	if outcome.Status != api.OutcomePending {
		d.reason = ""
		return
	}

	text := terminal.Line(fmt.Sprintf("%.*s", maxDelayLength, outcome.Delay))
	reasons := []string{text, api.WaitsFor(outcome.MissingNonces)}
	reasons = slices.DeleteFunc(reasons, func(reason string) bool { return reason == "" })
	if len(reasons) > 0 {
		d.reason = strings.Join(reasons, "; ")
	}
}

// explain adds the reason to the error of an unknown outcome. It returns any other error, and nil, unchanged.
func (d *delay) explain(err error) error {
	if d.reason == "" || !errors.Is(err, ErrOutcomeUnknown) {
		return err
	}
	return fmt.Errorf("%w; a node last reported: %s", err, d.reason)
}
