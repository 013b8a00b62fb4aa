package clients

import (
	"fmt"
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/pkg/files/tokenfile"
)

// This file decides which tokens are valid. It reads no cluster and no clock.

const (
	defaultOverlap = 10 * time.Minute
	// maxReplaced is how many replaced tokens of a client stay valid at once. With it, the digests of 64 clients fit into the
	// 64 KiB of a live setting.
	maxReplaced = 7
)

// registry has the valid tokens, by the name of the client. An entry without tokens marks a Secret that is to be deleted.
type registry map[string]entry

// entry has the valid tokens of one client.
type entry struct {
	// Current is the token that the client's Secret has had last; zero before the first.
	Current token `json:"current,omitzero"`
	// Next is the token that waits for the nodes; zero if none does.
	Next token `json:"next,omitzero"`
	// Replaced are the tokens in their overlap, the oldest first.
	Replaced []replaced `json:"replaced,omitempty"`
}

// token is a bearer token, and the value of the spec's rotation for which it was made.
type token struct {
	Secret   string `json:"token"`
	Rotation string `json:"rotation,omitempty"`
}

func (t token) exists() bool { return t.Secret != "" }

// replaced is an earlier token. Its end is not stored, so that a shorter overlapSeconds also applies to it.
type replaced struct {
	Digest tokenfile.Digest `json:"digest"`
	At     time.Time        `json:"at"`
}

// facts are what the next registry depends on.
type facts struct {
	declared  map[string]v1alpha1.ClientSpec
	inSecrets map[string]token // by the name of each client whose Secret exists and is the network's
	now       time.Time
	restoring bool
}

func overlap(spec v1alpha1.ClientSpec) time.Duration {
	if spec.OverlapSeconds == nil {
		return defaultOverlap
	}
	return time.Duration(*spec.OverlapSeconds) * time.Second
}

// advance returns the registry that is to follow r, and what has happened to the tokens that applications have.
func (r registry) advance(f facts, generate func() string) (next registry, events []Event) {
	next = registry{}
	for _, name := range sortedUnion(maps.Keys(r), maps.Keys(f.declared), maps.Keys(f.inSecrets)) {
		report := func(reason, format string, args ...any) {
			events = append(events, Event{Client: name, Reason: reason, Message: fmt.Sprintf(format, args...)})
		}
		inSecret, hasSecret := f.inSecrets[name]
		e, rotated := r[name].confirm(inSecret, f.now)

		spec, declared := f.declared[name]
		if !declared {
			if e.Current.exists() {
				report(EventRevoked, "the client %s was removed, and its token is revoked", name)
			}
			if hasSecret {
				next[name] = entry{}
			}
			continue
		}

		if rotated {
			report(EventRotated, "the client %s has a new token; the replaced one stays valid for %s", name, overlap(spec))
		}
		valid := e.expire(overlap(spec), f.now)
		if len(valid.Replaced) < len(e.Replaced) {
			report(EventRevoked, "a replaced token of the client %s is revoked", name)
		}
		if f.restoring && !valid.Current.exists() && !valid.Next.exists() {
			report(EventNotRestored, "the token of the client %s was not restored, so it gets a new one: "+
				"give that to applications that have a copy of the earlier one", name)
		}
		next[name] = valid.renew(spec.Rotation, generate)
	}
	return next, events
}

// confirm makes the next token the current one if the Secret has it. rotated means that it has replaced another.
func (e entry) confirm(inSecret token, now time.Time) (_ entry, rotated bool) {
	if !e.Next.exists() || e.Next.Secret != inSecret.Secret {
		return e, false
	}

	confirmed := entry{Current: e.Next, Replaced: slices.Clone(e.Replaced)}
	if e.Current.exists() {
		confirmed.Replaced = append(confirmed.Replaced, replaced{Digest: tokenfile.DigestOf(e.Current.Secret), At: now.UTC()})
	}
	return confirmed, e.Current.exists()
}

// expire drops the replaced tokens whose overlap has ended, and the oldest ones beyond maxReplaced.
func (e entry) expire(overlap time.Duration, now time.Time) entry {
	ended := func(old replaced) bool { return overlap == 0 || !now.Before(old.At.Add(overlap)) }
	valid := slices.DeleteFunc(slices.Clone(e.Replaced), ended)
	e.Replaced = valid[max(0, len(valid)-maxReplaced):]
	return e
}

// renew makes a next token, unless the newest one is for this rotation. It drops one that no Secret has had.
func (e entry) renew(rotation string, generate func() string) entry {
	newest := e.Current
	if e.Next.exists() {
		newest = e.Next
	}
	if !newest.exists() || newest.Rotation != rotation {
		e.Next = token{Secret: generate(), Rotation: rotation}
	}
	return e
}

// setting lists the tokens that the nodes are to accept. Its order depends only on the tokens, so that it does not change
// when the next token becomes the current one.
func (r registry) setting(declared map[string]v1alpha1.ClientSpec) (list []tokenfile.Client) {
	for _, name := range slices.Sorted(maps.Keys(r)) {
		digests := r[name].digests()
		slices.SortFunc(digests, func(a, b tokenfile.Digest) int { return slices.Compare(a[:], b[:]) })
		for _, digest := range digests {
			list = append(list, tokenfile.Client{Digest: digest, Name: name, ReadOnly: declared[name].ReadOnly})
		}
	}
	return list
}

func (e entry) digests() (all []tokenfile.Digest) {
	for _, old := range e.Replaced {
		all = append(all, old.Digest)
	}
	for _, t := range []token{e.Current, e.Next} {
		if t.exists() {
			all = append(all, tokenfile.DigestOf(t.Secret))
		}
	}
	return all
}

// rebuild returns a registry in place of a lost one, with the tokens that are published. Those that no Secret has count
// as replaced: when the last status says, or else now.
func rebuild(published []tokenfile.Client, last []v1alpha1.ClientStatus, f facts) registry {
	replacedAt := map[string]time.Time{}
	for _, s := range last {
		upToDate := s.Rotation == f.inSecrets[s.Name].Rotation
		if s.OldTokenValidUntil != nil && upToDate {
			replacedAt[s.Name] = s.OldTokenValidUntil.Add(-overlap(f.declared[s.Name]))
		}
	}

	r := registry{}
	for _, c := range published {
		e, inSecret := r[c.Name], f.inSecrets[c.Name]
		at, known := replacedAt[c.Name]
		if !known {
			at = f.now
		}
		if c.Digest == tokenfile.DigestOf(inSecret.Secret) {
			e.Current = inSecret
		} else {
			e.Replaced = append(e.Replaced, replaced{Digest: c.Digest, At: at.UTC()})
		}
		r[c.Name] = e
	}
	return r
}

func sortedUnion(sets ...iter.Seq[string]) (names []string) {
	for _, set := range sets {
		names = slices.AppendSeq(names, set)
	}
	slices.Sort(names)
	return slices.Compact(names)
}
