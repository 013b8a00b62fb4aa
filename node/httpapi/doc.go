// Package httpapi serves a node over HTTP: the state of the chain, the status of
// transactions, and the only way for clients to submit them.
//
// openapi.yaml is the contract and comes first. The types of package api are
// generated from it; tests check routes and answers against it.
//
// # What a handler may do
//
// Handlers read through [Backend] and never touch consensus or the store. All
// client input is bounded before it is read: bodies, pages, waits, the number
// of waiters, requests per client and connections ([Limits]). Every error has
// one shape and a stable code, panics included.
//
// A handler writes to memory, and never waits for its client. Its answer is sent
// after it has returned, and counts in the lane of its route until then (lanes.go).
// Reserving the largest possible size in advance would let a few slow clients stop
// all others. So a request takes one of a few turns to build its answer, and no turn
// begins while the lane's bytes are used up.
//
// # Who may ask
//
// With [Options.Tokens], a route needs a token unless authorize.go lists it as
// public, and one whose method is not GET refuses read-only tokens. A new route
// is therefore protected without further code.
package httpapi
