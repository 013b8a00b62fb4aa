package snapshot

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/store"
)

const (
	// Every is the distance of the heights whose state is pinned, where blocks come fast enough.
	Every = 16
	// MaxPins is the most states offered at once.
	MaxPins = 2

	maxPinDelay = 2 * time.Second  // to wait for a height that is a multiple of Every
	pinIdle     = time.Minute      // after which a pin without requests is released
	pinLife     = time.Hour        // after which the pin of a small state is released, and any pin on a nearly full disk
	chunkLife   = time.Minute      // how much longer a pin may live for each chunk: a link of 280 kbit/s carries one in that time
	pinFresh    = 10 * time.Minute // after which a peer that asks gets another state pinned, if fewer than MaxPins are
)

// SourceConfig is what a [Source] needs of the node.
type SourceConfig struct {
	Store *store.Store
	// Seed gives the seed of the height before, from which the manifest is filled.
	Seed func(height uint64) (chain.Hash, error)
	Log  *slog.Logger
}

// Source offers states of a node to others. Its methods may be called from any goroutine.
type Source struct {
	cfg       SourceConfig
	now       func() time.Time
	isCramped func() bool // the disk is nearly full
	closing   atomic.Bool
	manifests sync.WaitGroup // that are being computed
	computing sync.Mutex     // one at a time

	mu    sync.Mutex
	since time.Time // when a peer first asked for a state that is still to be pinned; zero: none did
	pins  []*pin    // ascending
}

// pin is a state that is offered to peers.
type pin struct {
	tip   store.Tip
	view  *store.View // forked for every reader
	born  time.Time
	asked time.Time

	listed   int      // chunks that the computation of its manifest has reached
	begun    bool     // its manifest is being computed, or is here
	manifest []byte   // encoded; nil until it is computed
	starts   [][]byte // the first key of each chunk
}

// NewSource makes a Source. Close it before the store.
func NewSource(cfg SourceConfig) *Source {
	cfg.Log = cmp.Or(cfg.Log, slog.New(slog.DiscardHandler))
	return &Source{cfg: cfg, now: time.Now, isCramped: cfg.Store.NearlyFull}
}

// Committed reports a new tip. It returns at once, and does nothing unless a peer waits for a state.
func (s *Source) Committed(height uint64) {
	if height%Every != 0 {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.since.IsZero() {
		s.pin()
	}
}

// pin pins the state of the tip, if fewer than MaxPins are. It is called under the lock.
func (s *Source) pin() {
	if len(s.pins) >= MaxPins || s.closing.Load() {
		return
	}
	v, err := s.cfg.Store.View()
	if err != nil {
		return // it is being closed
	}
	tip, err := v.Tip()
	if err != nil || tip.Height == 0 || slices.ContainsFunc(s.pins, func(p *pin) bool { return p.tip.Height == tip.Height }) {
		v.Close()
		return
	}
	now := s.now()
	s.pins = append(s.pins, &pin{tip: tip, view: v, born: now, asked: now})
	s.since = time.Time{}
	s.cfg.Log.Info("snapshot pinned for joining nodes", "height", tip.Height)
}

// expire releases pins that are not asked for, or too old. It is called under the lock.
func (s *Source) expire(now time.Time) {
	s.pins = slices.DeleteFunc(s.pins, func(p *pin) bool {
		over := now.Sub(p.asked) > pinIdle || s.isTooOld(p, now)
		if over {
			p.view.Close()
			s.cfg.Log.Info("snapshot released", "height", p.tip.Height)
		}
		return over
	})
}

// isTooOld reports whether a pin must end although peers ask for it. A large state takes longer to list and to fetch, but
// the disk keeps all that is overwritten meanwhile.
func (s *Source) isTooOld(p *pin, now time.Time) bool {
	overtime := now.Sub(p.born) - pinLife
	return overtime > time.Duration(p.listed)*chunkLife || (overtime > 0 && s.isCramped())
}

// ReleaseExpired releases pins without requests. Call it about every ten seconds.
func (s *Source) ReleaseExpired() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.expire(s.now())
}

// Oldest is the lowest height of a state that is offered; 0 if none is.
func (s *Source) Oldest() uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.pins) == 0 {
		return 0
	}
	return s.pins[0].tip.Height
}

// Offer is what this node has, as an encoded [Offer]. The peer that asks is about to join: a state is pinned for it, if need be.
func (s *Source) Offer() ([]byte, error) {
	o, err := s.offer()
	if err != nil {
		return nil, err
	}
	return chain.Encode(o), nil
}

// Pin returns the height of the newest state of [Source.Offer], or 0 if the caller should ask again soon.
func (s *Source) Pin() (uint64, error) {
	o, err := s.offer()
	if err != nil || len(o.Snapshots) == 0 {
		return 0, err
	}
	return slices.Max(o.Snapshots), nil
}

func (s *Source) offer() (*Offer, error) {
	tip, err := s.cfg.Store.Tip()
	if err != nil {
		return nil, fmt.Errorf("offer a state: %w", err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	now := s.now()
	s.expire(now)
	if n := len(s.pins); n == 0 || now.Sub(s.pins[n-1].born) > pinFresh {
		if s.since.IsZero() {
			s.since = now
		}
		if tip.Height%Every == 0 || now.Sub(s.since) >= maxPinDelay {
			s.pin()
		}
	}
	o := Offer{Base: s.cfg.Store.Base(), Height: tip.Height, Snapshots: []uint64{}}
	for _, p := range s.pins {
		o.Snapshots = append(o.Snapshots, p.tip.Height)
		o.Height = max(o.Height, p.tip.Height)
	}
	return &o, nil
}

// find returns the pin of a height, in use from now on.
func (s *Source) find(height uint64) *pin {
	now := s.now()
	s.expire(now)
	for _, p := range s.pins {
		if p.tip.Height == height {
			p.asked = now
			return p
		}
	}
	return nil
}

// Manifest answers a request for the manifest of a height: with it, or when to ask again. The first request has it computed. It
// is nil if the height is not offered.
func (s *Source) Manifest(height uint64) ([]byte, error) {
	manifest, offered := s.EncodedManifest(height)
	switch {
	case !offered:
		return nil, nil
	case manifest == nil:
		return chain.Encode(&answer{Wait: 500, Manifest: []byte{}}), nil
	}
	return chain.Encode(&answer{Manifest: manifest}), nil
}

// EncodedManifest returns the [Manifest] of a height, or nil while that is being computed. The first call begins it.
func (s *Source) EncodedManifest(height uint64) (manifest []byte, offered bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	p := s.find(height)
	if p == nil {
		return nil, false
	}

	if !p.begun && !s.closing.Load() {
		p.begun = true
		view := p.view.Fork()
		s.manifests.Go(func() {
			defer view.Close()
			s.computeManifest(p, view)
		})
	}
	return p.manifest, true
}

var errReleased = errors.New("the state is no longer offered")

// noteListed records how far the manifest of a pin is. It fails if nobody can ask for that manifest any more.
func (s *Source) noteListed(p *pin, chunks int) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !slices.Contains(s.pins, p) {
		return errReleased
	}
	p.listed = max(p.listed, chunks)
	return nil
}

// computeManifest does so at half speed, so that commits continue concurrently.
func (s *Source) computeManifest(p *pin, v *store.View) {
	s.computing.Lock()
	defer s.computing.Unlock()
	began := s.now()
	m := Manifest{Block: p.tip.Hash}
	var starts [][]byte
	var err error
	m.Seed, err = s.cfg.Seed(p.tip.Height)
	if err == nil {
		at := time.Now()
		err = splitState(v, nil, ChunkBytes, func(start, chunk []byte) error {
			sum := sha256.Sum256(chunk)
			m.Sums = append(m.Sums, sum[:]...)
			m.Bytes += uint64(len(chunk))
			starts = append(starts, start)
			if err := s.noteListed(p, len(starts)); err != nil {
				return err
			}
			// Half speed: a pause as long as the chunk took, so that deciding on blocks comes first.
			time.Sleep(min(time.Since(at), 100*time.Millisecond))
			at = time.Now()
			return nil
		})
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if err != nil {
		if !errors.Is(err, errReleased) {
			s.cfg.Log.Error("failed to create the snapshot manifest", "height", p.tip.Height, "error", err)
		}
		p.begun = false // the next request has it tried again
		return
	}
	p.manifest, p.starts = chain.Encode(&m), starts
	s.cfg.Log.Info("snapshot manifest created", "height", p.tip.Height, "chunks", m.Chunks(), "bytes", m.Bytes,
		"seconds", s.now().Sub(began).Seconds())
}

// Chunk is a chunk of the state of a height; nil if there is none.
func (s *Source) Chunk(height, index uint64) ([]byte, error) {
	s.mu.Lock()
	p := s.find(height)
	if p == nil || index >= uint64(len(p.starts)) {
		s.mu.Unlock()
		return nil, nil
	}
	view, start := p.view.Fork(), p.starts[index]
	s.mu.Unlock()
	defer view.Close()
	var out []byte
	err := splitState(view, start, ChunkBytes, func(_, chunk []byte) error {
		out = chunk
		return errEnough
	})
	if !errors.Is(err, errEnough) {
		return nil, fmt.Errorf("read chunk %d of the state at %d: %w", index, height, err)
	}
	return out, nil
}

var errEnough = errors.New("one is enough")

// splitState cuts the state into chunks from a key on, each of which ends with the pair that brings it to size bytes, and calls fn
// with the first key and the encoding of each.
func splitState(v *store.View, from []byte, size int, fn func(start, chunk []byte) error) error {
	var p pairs
	var start []byte
	var err error
	end := func() {
		err = fn(start, p.encode())
		p.n, p.b = 0, p.b[:0]
	}
	serr := v.ScanState(nil, from, func(key, value []byte) bool {
		if key[0] >= ledger.LocalPrefix {
			return false
		}
		if p.n == 0 {
			start = slices.Clone(key)
		}
		p.add(key, value)
		if len(p.b) >= size {
			end()
		}
		return err == nil
	})
	if err == nil && serr == nil && p.n > 0 {
		end()
	}
	return errors.Join(err, serr)
}

// Release ends the offer of all pinned states. Those who were reading one must begin again.
func (s *Source) Release() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, p := range s.pins {
		p.view.Close()
	}
	s.pins = nil
}

// Close releases everything.
func (s *Source) Close() {
	s.closing.Store(true)
	s.Release()
	s.manifests.Wait()
}
