// Package fetch is what the two engines that fetch from untrusted peers have in common: package catchup, which fetches blocks, and
// package snapshot, which fetches a state.
//
// # An engine and a driver
//
// An [Engine] decides everything: which peer to ask for what, how long to wait, which peer to blame. It is plain code without goroutine,
// channel or clock, so a simulator with a clock of its own runs the same code. What cannot be simulated is the [Driver]: it gives an
// engine the real clock and asks peers in goroutines.
//
// Every request is answered exactly once, also a cancelled one, and counts as pending until then. That bounds the goroutines and the
// memory that slow peers can hold.
//
// A request lasts as long as its bytes arrive ([Tracker.Expire]). A peer that trickles is found by comparing it with another
// ([Tracker.Compare]).
//
// # Peers
//
// A [Tracker] is the memory of an engine: which requests have no answer yet, and a [Score] for each peer. [Choose] prefers
// peers that answered before. After a failure a peer is not asked for a while, which doubles with each failure, so a malicious peer or a
// stalled connection costs little however often it returns.
package fetch
