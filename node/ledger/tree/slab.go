package tree

// slab is an array that grows in chunks, so that its elements never move. Elements without pointers cost the garbage
// collector nothing. The zero value is empty.
type slab[T any] struct {
	// Slices, not pointers to arrays: Go checks a pointer for nil by reading from it, which costs a second cache miss.
	chunks [][]T
	length uint32   // of the array, with the free slots
	free   []uint32 // slots to use again
}

const perChunk = 256

func (s *slab[T]) at(slot uint32) *T { return &s.chunks[slot/perChunk][slot%perChunk] }

// add returns an unused slot and its element, which may have any content.
func (s *slab[T]) add() (uint32, *T) {
	if last := len(s.free) - 1; last >= 0 {
		slot := s.free[last]
		s.free = s.free[:last]
		return slot, s.at(slot)
	}

	slot := s.length
	if int(slot/perChunk) == len(s.chunks) {
		s.chunks = append(s.chunks, make([]T, perChunk))
	}
	s.length++
	return slot, s.at(slot)
}

func (s *slab[T]) remove(slot uint32) { s.free = append(s.free, slot) }

// used is the number of slots in use.
func (s *slab[T]) used() int64 { return int64(s.length) - int64(len(s.free)) }

// emptied returns an empty slab that has the memory of s for at most so many elements. s must not be used again.
func (s *slab[T]) emptied(keep int) slab[T] {
	n := min(len(s.chunks), keep/perChunk)
	clear(s.chunks[n:])
	return slab[T]{chunks: s.chunks[:n]}
}
