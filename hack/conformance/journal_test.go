//go:build unix

package conformance

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/posnet/posnet/node/chain"
)

// journal records what the gateways and the callers of one test have seen.
type journal struct {
	began time.Time

	mu    sync.Mutex
	lines []string
	sent  []*sighting // in the order of their first requests
	calls []*call
	// requests counts those of all gateways.
	requests int
	// aboutPayments counts the submissions and the reads of tickets among them.
	aboutPayments int
	// readTogether are the tickets that the reads of groups have asked for.
	readTogether []uint64
	// unreadable is set if a submission had no transaction, which would hide it from behaviours and the audit.
	unreadable bool
}

// sighting is a transaction that a client has sent.
type sighting struct {
	tx *chain.SignedTx
	id chain.Hash
	// batched reports whether a batch has had it.
	batched bool
	// inFlight reports whether it may be in the pool of a node.
	inFlight bool
	// accepted has each time at which a node said so.
	accepted []time.Time
	// failed is when a node first said that it cannot become final; zero: never.
	failed time.Time
}

func (j *journal) note(format string, args ...any) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.lines = append(j.lines, fmt.Sprintf("%7.3f ", time.Since(j.began).Seconds())+fmt.Sprintf(format, args...))
}

// find needs the lock.
func (j *journal) find(id chain.Hash) *sighting {
	for _, seen := range j.sent {
		if seen.id == id {
			return seen
		}
	}
	return nil
}

func (j *journal) received(r *request) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.requests++
	if submissions(r) || ticketReads(r) {
		j.aboutPayments++
	}
	if groupReads(r) {
		j.readTogether = append(j.readTogether, r.tickets()...)
	}
	if !submissions(r) && r.method == http.MethodPut {
		j.unreadable = true
	}

	for _, tx := range r.transactions() {
		seen := j.find(tx.Tx.ID())
		if seen == nil {
			seen = &sighting{tx: tx, id: tx.Tx.ID()}
			j.sent = append(j.sent, seen)
		}
		seen.batched = seen.batched || batches(r)
	}
}

// delivered records what a node of the chain said about the transactions of a request, whether or not the client
// receives it.
func (j *journal) delivered(r *request, a *answer) {
	if !submissions(r) {
		return
	}
	txs := r.transactions()
	verdicts := a.verdicts(len(txs))
	unanswered := a == nil || a.status == http.StatusGatewayTimeout

	j.mu.Lock()
	defer j.mu.Unlock()
	for i, tx := range txs {
		seen := j.find(tx.Tx.ID())
		seen.inFlight = seen.inFlight || unanswered
		seen.note(verdicts[i])
	}
}

// expired records that the validator has told the test of a transaction's expiry.
func (j *journal) expired(id chain.Hash) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.find(id).note("expired")
}

func (seen *sighting) note(verdict string) {
	switch {
	case verdict == "pending" || verdict == "final":
		seen.inFlight = true
		seen.accepted = append(seen.accepted, time.Now())
	case verdict == "expired" || verdict == "replaced":
		if seen.failed.IsZero() {
			seen.failed = time.Now()
		}
	}
}

func (j *journal) answered(g *gateway, incoming *http.Request, r *request, a *answer) {
	what := fmt.Sprintf("%.24s", r.path)
	for _, tx := range r.transactions() {
		what += fmt.Sprintf(" (nonce %d, fee %d, memo %q)", tx.Tx.Nonce, tx.Tx.Fee, tx.Tx.Memo)
	}
	result := "no answer"
	if a != nil {
		result = fmt.Sprint(a.status, " ", strings.Join(a.verdicts(max(1, len(r.batch))), ", "))
	}
	j.note("  %s %s %s %.70s: %s", g.port(), r.method, what, incoming.URL.RawQuery, result)
}

func (g *gateway) port() string { return g.url[strings.LastIndex(g.url, ":"):] }

// sightings returns a copy of what clients have sent so far.
func (j *journal) sightings() (all []sighting) {
	j.mu.Lock()
	defer j.mu.Unlock()
	for _, seen := range j.sent {
		all = append(all, *seen)
	}
	return all
}

func (j *journal) requestCount() int {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.requests
}

func (j *journal) paymentRequestCount() int {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.aboutPayments
}

func (j *journal) wasReadTogether(ticket uint64) bool {
	j.mu.Lock()
	defer j.mu.Unlock()
	return slices.Contains(j.readTogether, ticket)
}

func (j *journal) add(c *call) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.calls = append(j.calls, c)
}

// forgetCalls exempts the calls so far from the audit, because their chain is gone.
func (j *journal) forgetCalls() {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.calls = nil
}

func (j *journal) allCalls() []*call {
	j.mu.Lock()
	defer j.mu.Unlock()
	return slices.Clone(j.calls)
}

func (j *journal) sawUnreadable() bool {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.unreadable
}

// String omits the middle of a long journal.
func (j *journal) String() string {
	const half = 150
	j.mu.Lock()
	defer j.mu.Unlock()
	lines := j.lines
	if len(lines) > 2*half {
		lines = slices.Concat(lines[:half], []string{"…"}, lines[len(lines)-half:])
	}
	return strings.Join(lines, "\n")
}
