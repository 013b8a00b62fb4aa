// Package privacy watches whether a node of a private chain is in contact with the members.
//
// Such a node normally connects only to the members that its state lists, and to their guests. A node that is behind,
// or receives no messages from a quorum, may have an outdated list. It then searches: it connects to strangers too.
// If it stays cut off from the validators, it is isolated, and its API refuses transactions.
package privacy

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/pkg/pause"
)

// searchInterval is how often a private node checks whether it is behind.
const searchInterval = 250 * time.Millisecond

// Search decides when a private node connects to strangers, since its state may be too old to know today's members.
type Search struct {
	View   func() *replica.View
	Uptime func() time.Duration // a monotonic clock

	// These take locks of the network, which calls Active. So only check calls them.
	Behind       func() bool                        // whether the node is behind the chain
	QuorumHeight func() (height uint64, known bool) // that a quorum of the validators does not exceed

	// awaited is the lowest QuorumHeight since the node was last behind or cut off, or nil. A distant node never has
	// the newest one.
	awaited   *uint64
	current   atomic.Bool // the result of the last check
	isolation isolation
}

// Active reports whether the node searches. Any goroutine may call it.
func (s *Search) Active() bool {
	v := s.View()
	return !v.HasQuorumPresent() || !s.current.Load()
}

// Isolated reports whether the node is cut off from the validators. Any goroutine may call it.
func (s *Search) Isolated() bool { return s.isolation.isolated.Load() }

// Run checks the state of the node regularly, until ctx ends.
func (s *Search) Run(ctx context.Context) error {
	s.isolation.quorumAt = s.Uptime()
	return pause.Every(ctx, searchInterval, func() error {
		s.check()
		s.isolation.update(s.View(), s.Uptime())
		return nil
	})
}

// check begins or ends a search. Ending one needs a confirmation: a quorum is present before the node counts as behind,
// and it would meanwhile send new transactions to former members.
func (s *Search) check() {
	v := s.View()
	switch {
	case s.Behind() || !v.HasQuorumPresent():
		s.current.Store(false)
		s.awaited = nil
	case !s.current.Load():
		if height, known := s.QuorumHeight(); known && (s.awaited == nil || height < *s.awaited) {
			s.awaited = &height
		}
		s.current.Store(s.awaited != nil && *s.awaited <= v.Height+1)
	}
}
