package server

import (
	"context"
	"sync"
	"time"
)

// slotTimeout is how long a request waits for a slot.
const slotTimeout = 10 * time.Second

// slots limit the requests that are served at once. A token gets at most half, so that its slow clients stop no other.
type slots struct {
	all semaphore

	mu     sync.Mutex
	shares map[string]semaphore // by the ID of a token that is or was valid
}

func newSlots(count int) *slots {
	return &slots{all: make(semaphore, count), shares: map[string]semaphore{}}
}

// take waits a little for a slot. It returns the function that frees it, or nil if it has got none.
func (s *slots) take(ctx context.Context, token string) (release func()) {
	ctx, cancel := context.WithTimeout(ctx, slotTimeout)
	defer cancel()

	share := s.shareOf(token)
	if !share.acquire(ctx) {
		return nil
	}
	if !s.all.acquire(ctx) {
		<-share
		return nil
	}
	return func() {
		<-s.all
		<-share
	}
}

func (s *slots) shareOf(token string) semaphore {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.shares[token] == nil {
		s.shares[token] = make(semaphore, cap(s.all)/2)
	}
	return s.shares[token]
}

// semaphore has a value for each slot that is taken.
type semaphore chan struct{}

func (s semaphore) acquire(ctx context.Context) bool {
	select {
	case s <- struct{}{}:
		return true
	case <-ctx.Done():
		return false
	}
}
