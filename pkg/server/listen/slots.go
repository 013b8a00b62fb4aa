package listen

import (
	"net/netip"
	"sync"
)

// Client is what limits count as one client: an IPv4 address, or the /64 that one customer has of IPv6. Without an address, as on
// a Unix socket, it is the zero value.
func Client(ip netip.Addr) netip.Prefix {
	ip = ip.Unmap().WithZone("")
	bits := 32
	if ip.Is6() {
		bits = 64
	}
	p, _ := ip.Prefix(bits) // fails only without an address
	return p
}

// ClientOf is the [Client] behind the address of a connection.
func ClientOf(remote string) netip.Prefix {
	a, _ := netip.ParseAddrPort(remote) // without one, the zero value
	return Client(a.Addr())
}

// Slots are places of a limited number. One client has a part of them at most, so that it does not keep others out. They are safe
// for concurrent use.
type Slots struct {
	all, one int

	mu    sync.Mutex
	taken int
	by    map[netip.Prefix]int
}

// NewSlots makes so many for all clients together, and lets one have up to another number of them.
func NewSlots(all, one int) *Slots { return &Slots{all: all, one: one, by: map[netip.Prefix]int{}} }

// MaxPerClient is what one client usually has: three quarters of what there is for all.
func MaxPerClient(all int) int { return all - all/4 }

// TryAcquire takes a slot for a client, if there is one for it.
func (s *Slots) TryAcquire(client netip.Prefix) bool { return s.TryAcquireN(client, 1) }

// TryAcquireN takes n slots for a client, or none.
func (s *Slots) TryAcquireN(client netip.Prefix, n int) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.taken+n > s.all || s.by[client]+n > s.one {
		return false
	}
	s.taken += n
	s.by[client] += n
	return true
}

// Release gives back a slot that [Slots.TryAcquire] took for a client.
func (s *Slots) Release(client netip.Prefix) { s.ReleaseN(client, 1) }

// ReleaseN gives back the slots that [Slots.TryAcquireN] took for a client.
func (s *Slots) ReleaseN(client netip.Prefix, n int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.taken -= n
	s.by[client] -= n
	if s.by[client] == 0 {
		delete(s.by, client)
	}
}

// Full reports whether all are taken.
func (s *Slots) Full() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.taken >= s.all
}
