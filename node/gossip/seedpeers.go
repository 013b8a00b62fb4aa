package gossip

import "sync"

// seedPeers has the peer id at each address of a seed, from before it is dialled. A private node connects to these peers
// even if they are strangers. The gate asks while discovery holds its lock, so this has a lock of its own.
type seedPeers struct {
	mu sync.Mutex
	at map[target]PeerID
}

func (s *seedPeers) set(t target, id PeerID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.at[t] = id
}

// of returns the peer that was last found at an address, or "".
func (s *seedPeers) of(t target) PeerID {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.at[t]
}

// keepOnly deletes the addresses that no seed has any longer.
func (s *seedPeers) keepOnly(targets map[target]*seedState) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for t := range s.at {
		if targets[t] == nil {
			delete(s.at, t)
		}
	}
}

func (s *seedPeers) has(id PeerID) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, seed := range s.at {
		if seed == id {
			return true
		}
	}
	return false
}
