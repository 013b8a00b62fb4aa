package httpapi

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"
)

// Progress is whether a node keeps up with its chain.
type Progress int

// The values of [Progress].
const (
	Progressing Progress = iota // it follows the chain, or the chain has halted
	Stalled                     // the chain continues without it, as with a full disk
	Stuck                       // it hangs, as on its disk or its log, and so may any request
)

// errStalled ends a wait early. Clients get the same answer as when their time is over.
var errStalled = fmt.Errorf("the node makes no progress: %w", context.DeadlineExceeded)

// ReportProgress makes the server let go of its clients while the node makes no progress. Call it about once a second.
//
// A Kubernetes Service chooses a pod for each connection, so a failed readiness probe moves no client that has one. The
// server still answers, because a client may have no other node. A new wait lasts until the next report, which keeps
// such a client from spinning.
func (s *Server) ReportProgress(p Progress) {
	// This also closes idle connections, and those of streams whose headers are sent already. It comes first, so that it
	// applies to the answers of the waits that end below.
	s.http.SetKeepAlivesEnabled(p == Progressing)
	if p != Progressing {
		s.stalls.notify()
	}
	if open := s.connections.Load(); open != nil {
		open.CloseBlocked(p == Stuck)
	}
}

// await calls wait with a context that also ends at the timeout, when the server stops, or when the node stalls. In the
// last case it returns errStalled.
func (s *Server) await(ctx context.Context, timeout time.Duration, wait func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	stall := s.stalls.next()
	defer context.AfterFunc(stall, cancel)()
	defer context.AfterFunc(s.closing, cancel)()

	err := wait(ctx)
	if errors.Is(err, context.Canceled) && stall.Err() != nil {
		return errStalled
	}
	return err
}

// stallSignal passes each report of a stall to the requests that wait at that time.
type stallSignal struct {
	mu     sync.Mutex
	ctx    context.Context // nil if no request has waited since the last report
	cancel context.CancelFunc
}

// next returns a context that ends with the next report.
func (s *stallSignal) next() context.Context {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.ctx == nil {
		s.ctx, s.cancel = context.WithCancel(context.Background())
	}
	return s.ctx
}

func (s *stallSignal) notify() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.ctx != nil {
		s.cancel()
		s.ctx = nil
	}
}
