package signer

import (
	"fmt"

	"github.com/posnet/posnet/node/wal"
)

// Stop is why a validator must not sign any more, until an operator has intervened: another process signs with its key.
type Stop struct {
	Reason string // CamelCase, as the status shows it; at most MaxReason bytes
	Seen   Slot   // of the message that this signer has not signed; the first that was seen
}

// MaxReason bounds Stop.Reason, in bytes.
const MaxReason = 64

// refusal is the error with which nothing is signed.
func (s *Stop) refusal() error {
	return fmt.Errorf("%w: %s, a %v bears a signature of this key that is not in this sign-state; when no other process uses the key any more, "+
		"and this node has followed the chain past that height: stop it and run 'posnet keys resume'", ErrStopped, s.Reason, s.Seen)
}

// Stop makes Sign refuse everything from now on, in this process and in every later one, until [Signer.Resume]. Stopping
// again changes nothing: the first reason stays.
//
// A crash in Stop leaves the signer stopped or not; after it returned nil every later process is stopped. After ErrNoSpace
// this process is stopped and the record is missing: call Stop again when there is space.
//
// Errors: ErrBadRequest, ErrNoSpace, ErrFailed, ErrClosed.
func (s *Signer) Stop(reason string, seen Slot) error {
	if err := seen.check(); err != nil {
		return err
	}
	if len(reason) == 0 || len(reason) > MaxReason {
		return fmt.Errorf("%w: a reason of %d bytes to stop, must be 1 to %d", ErrBadRequest, len(reason), MaxReason)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.lock == nil {
		return fmt.Errorf("stop signing: %w", ErrClosed)
	}
	if s.state.stop == nil {
		s.state.stop, s.stopUnsaved = &Stop{Reason: reason, Seen: seen}, true
	}
	if !s.stopUnsaved {
		return nil
	}
	if err := s.write(stopRecord(s.state.stop)); err != nil {
		return fmt.Errorf("stop signing: %w", err)
	}
	s.stopUnsaved = false
	return nil
}

// Stopped returns why nothing is signed, if so.
func (s *Signer) Stopped() (Stop, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.state.stop == nil {
		return Stop{}, false
	}
	return *s.state.stop, true
}

// Resume lifts a stop. A node never decides that by itself: a person, or the Kubernetes operator, must know that no other
// process uses the key. The record of what was signed stays as it is, without what the other process signed.
//
// A crash in Resume leaves the signer stopped or not; after it returned nil it is not. Resuming what is not stopped does
// nothing. Errors: ErrNoSpace, ErrFailed, ErrClosed; the signer then is stopped as before.
func (s *Signer) Resume() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.lock == nil {
		return fmt.Errorf("resume signing: %w", ErrClosed)
	}
	if s.state.stop == nil {
		return nil
	}
	if err := s.write(wal.Record{Type: recordResume}); err != nil {
		return fmt.Errorf("resume signing: %w", err)
	}
	s.state.stop, s.stopUnsaved = nil, false
	return nil
}

func stopRecord(s *Stop) wal.Record {
	return wal.Record{Type: recordStop, Data: append(s.Seen.appendTo(nil), s.Reason...)}
}

func parseStop(b []byte) (*Stop, error) {
	if len(b) <= slotBytes || len(b) > slotBytes+MaxReason {
		return nil, fmt.Errorf("%w: a stop record of %d bytes", ErrCorrupt, len(b))
	}
	seen, err := parseSlot(b)
	return &Stop{Reason: string(b[slotBytes:]), Seen: seen}, err
}
