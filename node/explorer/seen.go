package explorer

import (
	"bytes"
	"sync"

	"github.com/posnet/posnet/node/chain"
)

// seenBytes is how many bytes of transactions [seenTxs] keeps: about 20,000 transfers.
const seenBytes = 4 << 20

// seenTxs keeps the latest transactions whose pages were shown while they waited. The pool forgets one that expires or
// is replaced, and the chain cannot tell its outcome from its id alone. The zero value is empty.
type seenTxs struct {
	mu    sync.Mutex
	raws  map[chain.Hash][]byte
	order []chain.Hash // the keys of raws, oldest first
	size  int          // of the values of raws
}

func (s *seenTxs) add(id chain.Hash, raw []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.raws[id] != nil {
		return
	}
	if s.raws == nil {
		s.raws = map[chain.Hash][]byte{}
	}

	s.raws[id] = bytes.Clone(raw) // it may be a part of a large batch
	s.order = append(s.order, id)
	s.size += len(raw)
	for s.size > seenBytes {
		s.size -= len(s.raws[s.order[0]])
		delete(s.raws, s.order[0])
		s.order = s.order[1:]
	}
}

// get returns the encoding of a transaction, or nil.
func (s *seenTxs) get(id chain.Hash) []byte {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.raws[id]
}
