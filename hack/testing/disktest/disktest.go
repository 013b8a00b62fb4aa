// Package disktest is what crash tests on a simulated disk share.
package disktest

import (
	"io"
	"math/rand/v2"

	"github.com/posnet/posnet/node/sim/disk"
)

// Losses are those that a test tries at every instant: all, nothing, and some mixtures that follow from a seed.
func Losses(seed uint64, mixtures int) []disk.Loss {
	all := []disk.Loss{disk.All(), disk.None()}
	for i := range mixtures {
		all = append(all, disk.Mixed(rand.New(rand.NewPCG(seed, uint64(i)))))
	}
	return all
}

// BeforeEach is a watcher that calls before ahead of every operation that changes the disk, one at a time, with their numbers from 0.
// An error fails the operation.
func BeforeEach(before func(n int, op disk.Op) error) *disk.Watcher {
	n := 0
	return &disk.Watcher{Serial: true, Before: func(op disk.Op) error {
		if op.Kind == disk.Read {
			return nil
		}
		n++
		return before(n-1, op)
	}}
}

// Describe says what is lost, for reports.
func Describe(l disk.Loss) string {
	switch {
	case l.Process:
		return "the process is killed"
	case l.Data == nil && l.Name == nil:
		return "all that is not synced is lost"
	}
	return "some of what is not synced is lost"
}

// WithoutLocks is a file system on which Lock fails with an error.
type WithoutLocks struct {
	*disk.Disk
	Err error
}

// Lock fails.
func (d WithoutLocks) Lock(string) (io.Closer, error) { return nil, d.Err }
