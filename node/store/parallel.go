package store

import (
	"errors"
	"sync"
)

// readers is how many goroutines read so many keys: the reads are random, and a disk serves more of them at once than a node has
// cores. For few keys goroutines do not pay.
func readers(keys int) int {
	return max(1, min(maxReaders, keys/minKeysPerReader))
}

const (
	maxReaders       = 16
	minKeysPerReader = 64
)

// readInParts calls read for consecutive ranges of so many keys, concurrently if there are many.
func readInParts(keys int, read func(from, to int) error) error {
	parts := readers(keys)
	if parts == 1 {
		return read(0, keys)
	}

	errs := make([]error, parts)
	var all sync.WaitGroup
	for i := range parts {
		all.Go(func() { errs[i] = read(i*keys/parts, (i+1)*keys/parts) })
	}
	all.Wait()
	return errors.Join(errs...)
}
