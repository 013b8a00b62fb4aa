// Package node is a posnet node. [Run] takes it through its stages, and connects the packages below it with files,
// clocks and sockets.
//
// # How a node starts
//
// run.go has the stages in this order:
//
//	settings   the files that override flags while it runs              live.go
//	identity   the keys and the sign-state, opened or generated         identity.go
//	servers    the API and the probes, which report the later stages    servers.go, status.go, probes.go
//	genesis    the node's own copy or the given file, or a wait for it  genesis.go
//	repair     a wait for a person, if the last run found damaged data  repair.go
//	snapshot   a state of the peers, if a trusted block is named        snapshot.go, package join
//	chain      the database, the network, and last the replica          open_chain.go
//	run        it connects to peers, and starts its goroutines          run.go
//
// # Parts
//
// A chainNode holds the parts of a node that has its chain. No part refers to it, or to the process above it: each gets
// what it needs in open_chain.go.
//
//	loop              owns the replica, and runs all calls of it                 loop.go
//	publisher         passes what the replica does to the other parts            publisher.go
//	applier           has the replica commit the blocks that catch-up fetches    applier.go
//	entrant           registers the validator, and enters the set                enter.go
//	search            tells when a private node connects to strangers            privacy.go
//	package peers     connects gossip to the loop, the pool and the store
//	package query     answers the API
//	package measure   updates the metrics
//	package warnings  finds what needs attention
//	package join      notices that no peer has the next block
//
// # Goroutines
//
// One, the loop, owns the replica: frames of peers, timers and changes of the pool reach it through bounded channels.
// The API, gossip and catch-up run concurrently, read the store and what the loop published last, and ask the loop for
// the rest.
//
// # The path of a transaction
//
// It arrives through the API ([query.Chain.SubmitAll]) or from a peer (package peers). The pool checks it, and gossip
// forwards it. A forger puts it into a block, and the validators vote on that. Once the block is final and durable, the
// publisher does all that follows, up to the answer for the client that waits.
//
// # Shutdown
//
// When the context ends, the loop ends between two events, connections to peers are closed, the API stops, and files
// are closed, within [ShutdownTimeout]. Nothing durable depends on it: a kill at any time loses no more.
package node
