// Package copies notices two running processes of one validator, and chooses the one to which its peers listen.
//
// Each process greets a peer with a random ID, and the peer keeps only the connection of the last greeting. After a
// restart, the old ID never returns. Two copies keep replacing each other. All peers then listen to the lower ID, so that
// no two conflicting signatures meet.
//
// Only a process with the validator's node key can greet in its name, and a new ID is always admitted. So no restart and
// no other peer can get a validator ignored.
package copies

import (
	"bytes"
	"time"
)

const (
	// MaxSilence is how long the choice outlasts the last frame of the chosen process, which sends one every second.
	MaxSilence = 2500 * time.Millisecond
	// maxBlocks is for how many blocks the choice lasts. The other copy then catches up, finds its own signature in them,
	// and stops with DoubleIdentity.
	maxBlocks = 8
)

// Process is the ID of a running node.
type Process [8]byte

// signerPrefix begins the ID of a process that may sign. One that has stopped signing must never displace the other, so
// copies without the prefix are only reported.
const signerPrefix = "sig"

// MarkAsSigner turns a random ID into that of a process that may sign.
func (p *Process) MarkAsSigner() { copy(p[:], signerPrefix) }

func (p *Process) isSigner() bool { return bytes.HasPrefix(p[:], []byte(signerPrefix)) }

// Moment is a time on a monotonic clock, with the height of the node's chain.
type Moment struct {
	Time   time.Duration
	Height uint64
	Halted bool // no copy is ignored then, because the chosen one may be unable to vote
}

// Tracker follows the processes of one validator. The zero value is ready. It is not safe for concurrent use.
type Tracker struct {
	current, replaced Process
	replacedAt        time.Duration
	returns           int // how often in a row the replaced process has connected again

	// Each says that the last height which the process has claimed was not below the node's own.
	currentIsLevel, replacedIsLevel bool

	chosen, ignored Process
	until           Moment // the choice ends at this time or this height; zero: there is none
}

// Greeted takes the greeting of a process on a connection that was opened at some time. It reports whether that proves
// two running copies. Call [Tracker.Admits] afterwards.
func (t *Tracker) Greeted(p Process, opened time.Duration, now Moment) (twoCopies bool) {
	if !t.Admits(p, now) {
		return true
	}
	if p == t.current {
		return false
	}

	// The greeting of a process that has ended may arrive late, but not on a connection that is newer than its successor's.
	if p == t.replaced && opened > t.replacedAt {
		t.returns++
	} else {
		t.returns = 0
	}
	t.replacedIsLevel, t.currentIsLevel = t.currentIsLevel, t.replacedIsLevel && p == t.replaced
	t.replaced, t.current, t.replacedAt = t.current, p, now.Time
	if t.returns < 2 { // each must have outlived the other
		return false
	}

	if !t.currentIsLevel || !t.replacedIsLevel { // an outdated copy must catch up, because that stops it
		return true
	}

	t.returns, t.currentIsLevel, t.replacedIsLevel = 0, false, false
	if !now.Halted && t.current.isSigner() && t.replaced.isSigner() {
		if bytes.Compare(t.replaced[:], t.current[:]) < 0 {
			t.current, t.replaced = t.replaced, t.current
		}
		t.chosen, t.ignored = t.current, t.replaced
		t.until = Moment{Time: now.Time + MaxSilence, Height: now.Height + maxBlocks}
	}
	return true
}

// Claimed takes the height in a frame of the admitted process that has greeted last.
func (t *Tracker) Claimed(height uint64, now Moment) { t.currentIsLevel = height >= now.Height }

// Admits takes a frame of a process, and reports whether it may be read.
func (t *Tracker) Admits(p Process, now Moment) bool {
	if now.Halted || now.Time >= t.until.Time || now.Height >= t.until.Height {
		return true
	}
	if p == t.chosen {
		t.until.Time = now.Time + MaxSilence
	}
	return p != t.ignored
}
