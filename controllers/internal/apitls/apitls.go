// Package apitls decides which certificate the API of a network serves, and which authorities its clients get.
//
// Pods mount a copy of the owner's Secret, so a missing or broken one stops none. A certificate of another authority
// replaces that copy in three steps, and no request fails:
//
//  1. The old and the new authorities are published together.
//  2. After [Propagation], the copy gets the new certificate.
//  3. Once every pod serves it, the old authorities are dropped.
//
// All state is in the copy and in the ConfigMap of the authorities. The caller writes the ConfigMap first. After a crash
// between the two writes, it lists more than the pods serve, and the next decision repeats the second write.
//
// The operator accepts from a pod exactly the certificates that it has put into the copy, so it keeps working when one
// has expired. One port serves both TLS and plain HTTP, so Services and policies stay as they are, and peer discovery
// works between pods with and without TLS.
//
// The package reads no cluster and no clock.
package apitls

import (
	"crypto/x509"
	"errors"
	"slices"
	"time"

	"github.com/posnet/posnet/controllers/chainclient"
)

// Propagation is how long a changed Secret or ConfigMap may take to reach the program that mounts it.
const Propagation = 3 * time.Minute

// maxPrevious limits [Record].Previous while a pod never takes a new certificate.
const maxPrevious = 8

// State is what the operator stores. A part is zero if its object does not exist.
type State struct {
	// Copy is what the pods mount.
	Copy *Pair
	// Authorities are those that clients get, in PEM. Record is stored with them.
	Authorities []byte
	Record      Record
}

// Record is the history that decisions need. Certificates are named by [chainclient.Fingerprint].
type Record struct {
	// Served is the certificate of the copy, and Since the time in Unix seconds at which it was put there.
	Served string `json:"served"`
	Since  int64  `json:"since"`
	// Previous are earlier certificates that a pod may still serve.
	Previous []string `json:"previous,omitempty"`
	// Published has the time in Unix seconds for each authority, or 0 if clients have always had it.
	Published map[string]int64 `json:"published,omitempty"`
}

// AwaitsPods reports whether old authorities are kept only until every pod is known to serve the current certificate.
func (r Record) AwaitsPods(now time.Time) bool {
	return len(r.Previous) > 0 && now.Sub(time.Unix(r.Since, 0)) >= Propagation
}

// Input is what a decision depends on.
type Input struct {
	// Secret is spec.api.tlsSecret, and Source its content. Source is nil if there is no certificate in it.
	Secret string
	Source *Pair
	// Host is the name for which the certificate must be valid.
	Host   string
	Stored State
	// Mounted means that a pod needs the copy, or will at its next start.
	Mounted bool
	// PodsSwitched means that [Record.AwaitsPods] holds, and every pod serves Record.Served.
	PodsSwitched bool
	Paused       bool
	Now          time.Time
}

// Plan is the result of [Decide].
type Plan struct {
	// State is what to store. Without a Copy there is nothing to write.
	State
	// Current is the copy as it is stored; nil if no pod could start with it.
	Current *Pair
	// Accepted are the certificates that the pods may serve. The operator accepts exactly these, also if they have
	// expired, or if it does not know their authority.
	Accepted []string

	served      *certificate // nil if there is none
	next        *certificate // the valid one of the Secret while it is not served yet, or nil
	sourceFault error        // why the Secret cannot be used
}

// Decide returns the next state. It does not change its input.
func Decide(in Input) Plan {
	stored, _ := parse(in.Stored.Copy) // a damaged copy counts as none
	source, fault := parse(in.Source)
	if fault == nil {
		_, fault = source.check(in.Host, in.Now)
	}

	plan := Plan{State: in.Stored, served: stored, sourceFault: fault}
	if stored != nil {
		plan.Current = stored.pair
	}
	if fault == nil && !source.pair.Equal(in.Stored.Copy) {
		plan.next = source
	}
	switch {
	case in.Paused:
	case plan.next != nil && in.mayReplace(stored, plan.next):
		plan.served, plan.next = plan.next, nil
	case stored == nil && in.Mounted && errors.Is(fault, errExpired):
		plan.served = source // without a copy, no validator could start
	}

	if !in.Paused && plan.served != nil {
		plan.State = in.nextState(stored, plan.served, plan.next)
	}
	if plan.served == nil {
		plan.Copy = nil
	}
	plan.Accepted = fingerprints(plan.Record, stored)
	return plan
}

// mayReplace reports whether serving next fails no request that works now.
func (in Input) mayReplace(stored, next *certificate) bool {
	if stored == nil {
		return true
	}
	if _, err := stored.check(in.Host, in.Now); err != nil {
		return true
	}

	known := slices.DeleteFunc(in.published(stored), func(authority *x509.Certificate) bool {
		return in.Now.Sub(time.Unix(in.publishedAt(authority, stored), 0)) < Propagation
	})
	return next.trustedBy(known, in.Now)
}

// published lists the authorities that clients were given.
func (in Input) published(stored *certificate) []*x509.Certificate {
	recorded := slices.DeleteFunc(parseBundle(in.Stored.Authorities), func(authority *x509.Certificate) bool {
		_, own := in.Stored.Record.Published[chainclient.Fingerprint(authority)]
		return !own
	})
	return slices.Concat(recorded, authoritiesOf(stored))
}

// publishedAt is the value for [Record].Published.
func (in Input) publishedAt(authority *x509.Certificate, stored *certificate) int64 {
	if since, recorded := in.Stored.Record.Published[chainclient.Fingerprint(authority)]; recorded {
		return since
	}
	if stored == nil || slices.ContainsFunc(stored.authorities, authority.Equal) {
		return 0
	}
	return in.Now.Unix()
}

// nextState is the state in which one certificate is served. The other two may be nil.
func (in Input) nextState(stored, served, next *certificate) State {
	last := in.Stored.Record
	if in.PodsSwitched {
		last.Previous = nil
	}
	previous := slices.DeleteFunc(fingerprints(last, stored), func(one string) bool { return one == served.fingerprint })

	record := Record{Served: served.fingerprint, Since: last.Since, Published: map[string]int64{}}
	record.Previous = previous[max(0, len(previous)-maxPrevious):]
	if record.Served != last.Served {
		record.Since = in.Now.Unix()
	}

	// The served ones come first: of self-signed certificates with one subject, OpenSSL tries only the first.
	wanted := slices.Concat(served.authorities, authoritiesOf(next))
	if len(previous) > 0 {
		expired := func(authority *x509.Certificate) bool { return in.Now.After(authority.NotAfter) }
		wanted = append(wanted, slices.DeleteFunc(in.published(stored), expired)...)
	}

	var authorities []*x509.Certificate
	for _, authority := range wanted {
		if !slices.ContainsFunc(authorities, authority.Equal) {
			authorities = append(authorities, authority)
			record.Published[chainclient.Fingerprint(authority)] = in.publishedAt(authority, stored)
		}
	}
	return State{Copy: served.pair, Authorities: encodeBundle(authorities), Record: record}
}

// fingerprints lists the certificates of a record and that of the copy, which may be nil.
func fingerprints(r Record, stored *certificate) []string {
	all := slices.Clone(r.Previous)
	if r.Served != "" {
		all = append(all, r.Served)
	}
	if stored != nil && !slices.Contains(all, stored.fingerprint) {
		all = append(all, stored.fingerprint)
	}
	return all
}

func authoritiesOf(c *certificate) []*x509.Certificate {
	if c == nil {
		return nil
	}
	return c.authorities
}
