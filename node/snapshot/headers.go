package snapshot

import (
	"errors"
	"fmt"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/recovery"
	"github.com/posnet/posnet/node/stake"
)

// The cursor has a minimum speed: otherwise headers that come one by one, and those that the chain makes meanwhile, would keep it moving
// forever.
const (
	progressWindow = 40 * time.Second
	minHeaders     = MaxHeaders     // in a window, unless fewer remain
	minSpeedup     = 2              // upwards: how much faster than the clock the headers' times pass, or the cursor follows the tip
	slowAnswer     = hedgeAfter / 2 // with fewer headers than asked for
)

// mark is where the cursor was.
type mark struct {
	at     time.Duration
	height uint64
	time   uint64 // of the header, in milliseconds
}

func (e *Engine) mark() mark {
	m := mark{at: e.now, height: e.cfg.Trust.Height}
	if h := e.cursor.header; h != nil {
		m.height, m.time = h.Height, h.Time
	}
	return m
}

// checkProgress ends the attempt when the cursor moved too slowly in the last window. A single answer may have few headers: honest peers
// read few of large blocks.
func (e *Engine) checkProgress() {
	was, is := e.window, e.mark()
	if is.at-was.at < progressWindow || e.cursor.header != nil && is.height == e.cursor.target {
		return
	}
	enough := distance(is.height, was.height) >= minHeaders
	if e.upwards() {
		gain := time.Duration(is.time-was.time) * time.Millisecond
		enough = enough && gain >= minSpeedup*(is.at-was.at)
	}
	e.window = is
	if !enough {
		e.giveUp("the headers on the way to it come too slowly, or end below it")
	}
}

func distance(a, b uint64) uint64 { return max(a, b) - min(a, b) }

// upwards reports whether the cursor moves up.
func (e *Engine) upwards() bool {
	return e.cursor.header != nil && e.cursor.target > e.cursor.header.Height
}

// setTarget sets where the cursor moves to, starting from the trusted block or the highest verified one, whichever is nearer: what was
// verified once is not fetched again.
func (e *Engine) setTarget(height uint64) {
	e.cursor = e.trusted
	if h := e.highest.header; h != nil && distance(h.Height, height) < distance(e.cfg.Trust.Height, height) {
		e.cursor = e.highest
	}
	e.cursor.target = height
}

// verifyHeaders asks for the next headers.
func (e *Engine) verifyHeaders() {
	e.askOffers()
	if c := &e.cursor; c.header != nil && c.header.Height == c.target && c.cert != nil { // it has arrived
		e.result = Result{TrustedTime: e.trusted.header.Time, Height: c.target, Hash: c.hash, Header: c.header, Certificate: c.cert, Set: c.set}
		e.enter(FetchingManifest)
		e.findManifest()
		return
	}
	from, count := e.nextHeaders()
	offered, kept, soon := false, false, false // soon: a peer has it, and was only asked a moment ago
	for _, p := range e.peers {
		if s := e.score(p.ID); s.offer != nil {
			offered, kept, soon = true, kept || s.offer.Base <= e.cfg.Trust.Height, soon || s.hasBlock(from) && !s.Cooling(e.now)
		}
	}
	e.tooOld = !kept && (offered || e.tooOld)
	peer, ok := e.pick(AskHeaders, 0, func(s *peerScore) bool { return s.hasBlock(from) })
	if !ok {
		if e.lastProblem == "" && !soon && len(e.tracker.Wanted(asksFor(AskHeaders, 0))) == 0 {
			e.lastProblem = fmt.Sprintf("no peer that could be asked now has block %d, which is newer than theirs or was removed: name another one if this lasts", from)
		}
		return
	}
	if e.upwards() { // no more than the peer claims to have, so that a shorter answer is a failure
		count = int(min(uint64(count), e.score(peer).offer.Height-from+1))
	}
	r := Request{Kind: AskHeaders, Height: from, Count: count}
	if e.cursor.set != nil && !e.cursor.down {
		r.Set = e.cursor.set.Hash()
	}
	e.ask(peer, r)
}

// nextHeaders is what is asked for next.
func (e *Engine) nextHeaders() (from uint64, count int) {
	c := &e.cursor
	switch {
	case c.header == nil:
		return e.cfg.Trust.Height, 1
	case c.target > c.header.Height:
		return c.header.Height + 1, int(min(c.target-c.header.Height, MaxHeaders))
	}
	from = max(c.target, c.header.Height-min(c.header.Height-1, MaxHeaders))
	return from, int(c.header.Height - from)
}

// headed accepts headers. It returns an error if no honest peer would have sent them.
func (e *Engine) headed(q *Request, list []CertifiedHeader) error {
	if e.phase != VerifyingHeaders {
		return nil
	}
	if from, _ := e.nextHeaders(); from != q.Height {
		return nil // another peer was faster
	}
	if len(list) == 0 {
		return errIncomplete
	}
	if len(list) > q.Count {
		return fmt.Errorf("it brought %d, not the %d asked for", len(list), q.Count)
	}
	headers := make([]*chain.Header, 0, len(list))
	for i := range list {
		h := new(chain.Header)
		if err := chain.Decode(list[i].Header, h, MaxHeaderBytes); err != nil {
			return err
		}
		if h.Height != q.Height+uint64(i) || h.Genesis != e.cfg.Genesis {
			return fmt.Errorf("it brought a header of height %d of network %s in the place of %d", h.Height, h.Genesis.Short(), q.Height+uint64(i))
		}
		headers = append(headers, h)
	}
	var err error
	c := e.cursor
	c.recoveries = e.cfg.Recoveries
	switch {
	case c.header == nil:
		if hash := headers[0].Hash(); hash != e.cfg.Trust.Hash { // the user may have mistyped it, so no peer is blamed
			e.mismatched[q.Peer] = true
			e.trustProblem = fmt.Sprintf("%d peers have another block at the trusted height %d, one of them %s and not %s: check --trust-height and --trust-hash against a source you trust",
				len(e.mismatched), q.Height, hash, e.cfg.Trust.Hash)
			return errIncomplete
		}
		err = c.moveTo(e.cfg.Genesis, headers[0], list[0])
	case c.target > c.header.Height:
		for i := 0; i < len(list) && err == nil; i++ {
			err = c.moveUp(e.cfg.Genesis, headers[i], list[i])
		}
	default:
		if len(list) < q.Count { // headers are verified from the last one down, which is missing
			return errIncomplete
		}
		c.down = true
		for i := len(headers) - 1; i >= 0 && err == nil; i-- {
			err = c.moveDown(e.cfg.Genesis, headers[i], list[i])
		}
	}
	if err != nil {
		return err
	}
	e.advance(c)
	if slow := e.now-q.Asked > slowAnswer; slow && len(list) < q.Count {
		return errIncomplete
	}
	return nil
}

// advance moves the cursor to the last verified header.
func (e *Engine) advance(c cursor) {
	if e.cursor.header == nil {
		e.trusted = c
		e.window = mark{e.now, c.header.Height, c.header.Time}
	}
	if !c.down {
		e.highest = c
	}
	e.cursor, e.lastProblem = c, ""
	e.cancelRivals(AskHeaders, 0)
}

// cursor is a verified place on the chain. It moves from header to header, from the trusted block to that of the state.
type cursor struct {
	target uint64
	header *chain.Header // the last one verified; nil: not even the trusted one
	hash   chain.Hash
	set    *stake.Set // of its height, once that is known
	cert   []byte     // of it, verified; only where the cursor moves up, or has arrived
	down   bool       // it moves down

	recoveries *recovery.List // that its way follows, or nil
}

// MaxHeaderBytes and MaxCertificateBytes cap what travels with a set, which [stake.DecodeSet] caps.
const (
	MaxHeaderBytes      = 1 << 10
	MaxCertificateBytes = 1 << 20
)

// setOf gives the set that a header names: the one known, or the one that came with it.
func setOf(known *stake.Set, name chain.Hash, raw []byte) (*stake.Set, error) {
	if known != nil && known.Hash() == name {
		return known, nil
	}
	if len(raw) == 0 {
		return nil, errors.New("the validator set of the header is missing")
	}
	set, err := stake.DecodeSet(raw)
	if err != nil {
		return nil, err
	}
	if set.Hash() != name {
		return nil, fmt.Errorf("a validator set %s came, the header names %s", set.Hash().Short(), name.Short())
	}
	return set, nil
}

// moveTo moves the cursor to a header that its own set certifies.
func (c *cursor) moveTo(genesis chain.Hash, h *chain.Header, with CertifiedHeader) error {
	set, err := setOf(c.set, h.Set, with.Set)
	if err != nil {
		return err
	}
	var cert chain.Certificate
	if err := chain.Decode(with.Certificate, &cert, MaxCertificateBytes); err != nil {
		return err
	}
	hash := h.Hash()
	if err := c.recoveries.VerifyCertificate(set, genesis, h.Height, hash, &cert, nil); err != nil {
		return err
	}
	c.header, c.hash, c.set, c.cert = h, hash, set, with.Certificate
	return nil
}

// moveUp moves to the header after the last one.
func (c *cursor) moveUp(genesis chain.Hash, h *chain.Header, with CertifiedHeader) error {
	next := c.recoveries.NextSet(c.header)
	switch {
	case h.Height != c.header.Height+1 || h.Parent != c.hash:
		return fmt.Errorf("header %d does not follow %s", h.Height, c.hash.Short())
	case h.Set != next:
		return fmt.Errorf("header %d names set %s, the one before commits to %s", h.Height, h.Set.Short(), next.Short())
	}
	return c.moveTo(genesis, h, with)
}

// moveDown moves to the header before the last one, which the last one names as its parent.
func (c *cursor) moveDown(genesis chain.Hash, h *chain.Header, with CertifiedHeader) error {
	hash := h.Hash()
	if h.Height+1 != c.header.Height || hash != c.header.Parent {
		return fmt.Errorf("header %d is not the parent of %s", h.Height, c.hash.Short())
	}
	if h.Height == c.target {
		return c.moveTo(genesis, h, with)
	}
	c.header, c.hash, c.cert = h, hash, nil
	return nil
}
