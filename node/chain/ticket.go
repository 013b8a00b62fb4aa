package chain

import "errors"

// From version 3 on, the nonces from FirstTicket to LastTicket are tickets: an account can use each once, in any order. All of them are
// exact as numbers in JSON.
const (
	FirstTicket = uint64(1) << 52
	LastTicket  = uint64(1)<<53 - 1
)

// IsTicket reports whether a nonce is in the range of tickets. Before version 3 such a nonce is an ordinary one, far ahead.
func IsTicket(nonce uint64) bool { return nonce >= FirstTicket && nonce <= LastTicket }

// TicketFor derives the ticket of the payment with this name on the chain with this genesis hash. It refuses an empty name.
func TicketFor(genesis Hash, name string) (uint64, error) {
	if name == "" {
		return 0, errors.New("a ticket needs the name of its payment, and the name is empty")
	}
	return NameTag(genesis, name).Ticket(), nil
}
