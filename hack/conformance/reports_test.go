//go:build unix

package conformance

import (
	"fmt"
	"strings"

	"github.com/posnet/posnet/node/chain"
)

// This file has the checks of what a call has reported, beyond its result.

// expectMention fails unless the message of a call has all these values.
func (s *scene) expectMention(c *call, values ...any) {
	s.t.Helper()
	for _, value := range values {
		if !strings.Contains(c.Message, fmt.Sprint(value)) {
			s.t.Errorf("%s: the message does not name %v: %s", c.what, value, c.Message)
		}
	}
}

// expectPaidWith waits for a call that must find its payment made by a transaction.
func (s *scene) expectPaidWith(c *call, id chain.Hash) {
	s.t.Helper()
	if s.expect(c, paid).TxID != id.String() {
		s.t.Fatalf("%s: paid by %s, want %s", c.what, c.TxID, id)
	}
}

// expectEarlier waits for a payment, and checks whether it says that it was final before the call.
func (s *scene) expectEarlier(c *call, want bool) {
	s.t.Helper()
	if s.expect(c, paid).Earlier == nil {
		s.t.Fatalf("%s: the driver does not report whether the payment was made earlier", c.what)
	}
	if *c.Earlier != want {
		s.t.Fatalf("%s: earlier is %t, want %t", c.what, *c.Earlier, want)
	}
}

// expectPaidInvoice waits for a call that must fail because its invoice is paid. The message must have the values.
func (s *scene) expectPaidInvoice(c *call, values ...any) {
	s.t.Helper()
	if s.expect(c, refused, errored).Code != invoicePaid {
		s.t.Fatalf("%s: got the code %q, want %s: %s", c.what, c.Code, invoicePaid, c.Message)
	}
	s.expectMention(c, values...)
}

// expectStatus waits for a lookup.
func (s *scene) expectStatus(c *call, want string) *call {
	s.t.Helper()
	if s.expect(c, succeeded).Status != want {
		s.t.Fatalf("%s: the status is %q, want %q", c.what, c.Status, want)
	}
	return c
}

// expectFound is expectStatus for a lookup that must name a transaction.
func (s *scene) expectFound(c *call, status string, id chain.Hash) {
	s.t.Helper()
	if s.expectStatus(c, status).TxID != id.String() {
		s.t.Errorf("%s: the name is %s with %q, want %s", c.what, status, c.TxID, id)
	}
}

// expectUnknownStatus waits for a lookup that cannot tell. Its reason must have these words.
func (s *scene) expectUnknownStatus(c *call, words string) {
	s.t.Helper()
	if s.expect(c, succeeded, unknown).Status != unknown || !strings.Contains(c.Reason, words) {
		s.t.Fatalf("%s: got the status %q and the reason %q, want unknown and %q", c.what, c.Status, c.Reason, words)
	}
}

// warnings ends a caller, and returns the standard error of its last command, or of its driver.
func (c *caller) warnings(last *call) string {
	c.kill()
	return last.Message + c.stderr.String()
}

// expectWarning ends a caller, and fails unless it has written a warning with all these values.
func (s *scene) expectWarning(c *caller, last *call, values ...any) {
	s.t.Helper()
	text := c.warnings(last)
	for line := range strings.Lines(text) {
		hasAll := strings.Contains(strings.ToLower(line), "warn")
		for _, value := range values {
			hasAll = hasAll && strings.Contains(line, fmt.Sprint(value))
		}
		if hasAll {
			return
		}
	}
	s.t.Errorf("%s: no warning has %v: %s", last.what, values, text)
}
