// Package delivery has what posnet export and posnet follow report to the operator.
package delivery

import "time"

// Path is where they serve their [Status] as JSON, on the port of their metrics.
const Path = "/status"

// KnownLossesVariable is the environment variable in which the operator names the losses from before a receiver's first
// entry, in the form of the header X-Losses. A posnet follow without a cursor file then passes these, and takes --from for
// no acknowledgement of any other. It is no flag, because the operator sets it whatever the image is.
const KnownLossesVariable = "POSNET_FOLLOW_KNOWN_LOSSES"

// The values of [Status].ProblemCode. Later releases may add more.
const (
	ProblemUnauthorized     = "unauthorized"      // the receiver of a webhook answers 401 or 403, so no entry is the cause
	ProblemUnknownAuthority = "unknown_authority" // no trusted authority has signed the receiver's certificate
	ProblemNoDatabase       = "no_database"       // an export cannot connect to its database
	ProblemOther            = "other"
)

// Status is how far a program has delivered the entries of a chain. A zero time is unknown.
type Status struct {
	// Height is that of the last block whose entries have all been delivered; 0 until it is known.
	Height uint64 `json:"height"`
	// CurrentAt is a time before which every final entry has been delivered.
	CurrentAt time.Time `json:"currentAt,omitzero"`
	StartedAt time.Time `json:"startedAt"` // of the process

	// Problem is why the last attempt has failed; empty after a success.
	Problem string `json:"problem,omitempty"`
	// ProblemCode is the kind of Problem, for a program. A desk sends none.
	ProblemCode string `json:"problemCode,omitempty"`
	// Stuck means that the attempts have failed for longer than a restart of a node or a database takes.
	Stuck bool `json:"stuck,omitempty"`
	// Entry is the id of the entry that the receiver of a webhook has refused at the last attempt; empty if it has not answered.
	Entry string `json:"entry,omitempty"`
	// Differences counts the balances of an export that differed from the chain at its last check.
	Differences uint64 `json:"differences,omitempty"`
}

// Lag is for how long a final entry may have been waiting. A program that does not know counts from its start.
func (s *Status) Lag(now time.Time) time.Duration {
	since := s.CurrentAt
	if since.IsZero() {
		since = s.StartedAt
	}
	return max(0, now.Sub(since))
}
