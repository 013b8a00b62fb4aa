package gossip

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"net"
	"slices"
	"sync"
	"syscall"
	"time"
)

const (
	// seedGrace is how long a seed may lead to no peer before that is logged: nodes are often started one after the other.
	seedGrace = 3 * time.Second
	// maxReasons bounds the reasons that are logged for one seed before it works again.
	maxReasons = 8
)

// wrongNode is why the node that answered cannot be used. Like all reasons here it continues the seed's name.
type wrongNode string

func (w wrongNode) Error() string { return string(w) }

// reasonOf explains to an operator why a seed leads to no peer, without details that change from one attempt to the next.
func reasonOf(err error) string {
	var (
		wrong   wrongNode
		lookup  *net.DNSError
		timeout net.Error
	)
	switch {
	case err == nil:
		return ""
	case errors.As(err, &wrong):
		return wrong.Error()
	case errors.As(err, &lookup) && lookup.IsNotFound:
		return "has a name that DNS does not know"
	case errors.As(err, &lookup):
		return "has a name that cannot be looked up now: the DNS server gives no answer"
	case errors.Is(err, syscall.ECONNREFUSED):
		return "refuses connections: no node runs there, or its API has another port"
	case errors.Is(err, syscall.EHOSTUNREACH), errors.Is(err, syscall.ENETUNREACH):
		return "cannot be reached: there is no route to it"
	case errors.Is(err, context.DeadlineExceeded), errors.As(err, &timeout) && timeout.Timeout():
		return "does not answer: the machine is off, or a firewall is in the way"
	}
	return "answers, but not as the API of a node: give the port of the API (8050 by default), not the one for peers"
}

// seedErrors keeps which seeds lead to no peer, and logs each reason once.
type seedErrors struct {
	log *slog.Logger

	mu sync.Mutex
	of map[string]*seedError // by seed, as configured
}

type seedError struct {
	since   time.Time
	reasons []string // that were logged, the current one last
}

// note records the outcome of an attempt to reach a seed; reason is empty if it led to a peer. alone: this node has no
// peers at all.
func (e *seedErrors) note(now time.Time, seed, reason string, alone bool) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if reason == "" {
		delete(e.of, seed)
		return
	}
	is := e.of[seed]
	if is == nil {
		is = &seedError{since: now}
		e.of[seed] = is
	}
	if now.Sub(is.since) < seedGrace || len(is.reasons) == maxReasons || slices.Contains(is.reasons, reason) {
		return
	}
	is.reasons = append(is.reasons, reason)
	level := slog.LevelInfo
	if alone {
		level = slog.LevelWarn
	}
	e.log.Log(context.Background(), level, "cannot connect to seed", slog.String("detail", seed+" "+reason))
}

// current lists the seeds whose reason was logged, each with its last one.
func (e *seedErrors) current() []string {
	e.mu.Lock()
	defer e.mu.Unlock()
	var out []string
	for seed, is := range e.of {
		if len(is.reasons) > 0 {
			out = append(out, seed+" "+is.reasons[len(is.reasons)-1])
		}
	}
	slices.Sort(out)
	return out
}

func (d *discovery) reportSeeds(now time.Time) {
	alone := d.isAlone()
	for _, seed := range d.seeds() {
		if reason, known := d.errorOf(seed, alone); known {
			d.seedErrors.note(now, seed, reason, alone)
		}
	}
}

// errorOf returns why a seed leads to no peer, or "" if it does lead to one; not known: nothing was tried yet. One
// address that works is enough. A seed that leads only to this node itself is an error only while it has no peers.
func (d *discovery) errorOf(seed string, alone bool) (reason string, known bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	found := d.lookups[seed]
	if len(found.targets) == 0 {
		return reasonOf(found.err), found.err != nil
	}

	self := false
	for _, t := range found.targets {
		id := cmp.Or(t.id, d.seedPeers.of(t))
		switch state := d.targets[t]; {
		case id != "" && d.isDirectPeer(id): // it may have dialled this node since the last attempt failed
			return "", true
		case state == nil || state.err == nil && state.id == "": // no dial has ended yet
		case state.err != nil:
			reason = reasonOf(state.err)
		case state.id == d.self:
			self = true
		default:
			return "", true
		}
	}

	if reason == "" && self && alone && d.expected.Load() > 0 {
		reason = "leads only to this node itself"
	}
	return reason, reason != "" || self
}

// isDirectPeer reports whether a node of this chain is connected without a relay.
func (d *discovery) isDirectPeer(id PeerID) bool {
	return d.peers.supports(id, d.consensusProtocol) && d.peers.isDirect(id)
}
