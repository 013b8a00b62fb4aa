// Package node is a posnet node, the program in each pod of a network. It runs three things:
//
//	the HTTP API  an Echo server for transactions and queries         api.go, package httpapi
//	gossip        libp2p links for transactions, proposals and votes  gossip.go, package gossip
//	the forger    proposes a block when it wins the stake-weighted    forger.go, packages replica,
//	              lottery, and votes on the blocks of all forgers     stake (the lottery) and consensus
//
// This package has the node's [Config], the stages of [Run], the wiring of the parts, and the event loop.
//
// # How a node starts
//
// run.go has the stages in this order:
//
//	settings   the files that override flags while it runs              live_settings.go, package livesettings
//	identity   the keys and the sign-state, opened or generated         identity.go
//	servers    the API and the probes, which report the later stages    servers.go, status.go, probes.go
//	genesis    the node's own copy or the given file, or a wait for it  genesis.go
//	repair     a wait for a person, if the last run found damaged data  repair.go, package datadir
//	recovery   the adoption of new recovery records                     recovery.go, package adoption
//	snapshot   a state of the peers, if a trusted block is named        snapshot.go, package join
//	chain      the database, gossip, and last the replica               open_chain.go
//	run        it connects to peers, and starts its goroutines          run.go
//
// One pass through them is a run. The process begins another when the node must repeat a stage, for example to replace
// its state by a snapshot.
//
// # Parts
//
// A chainNode holds the parts of a node that has its chain. No part refers to it, or to the process above it: each gets
// what it needs from openChain.
//
//	loop                  owns the replica, and runs all calls of it               loop.go
//	publisher             passes what the replica does to the other parts          publisher.go
//	applier               has the replica commit the blocks that catch-up fetches  catchup.go
//	registrar             registers the validator, and enters the set              registration.go
//	lagMeter              tells whether the node is behind                         lag.go
//	package peers         connects gossip to the loop, the pool and the store
//	package peerkey       changes the peer ID if another process uses the keys
//	package privacy       decides when a private node connects to strangers
//	package query         answers the API
//	package availability  withholds the answers of a stale or isolated node
//	package measure       updates the metrics
//	package warnings      finds what needs attention
//	package join          notices that no peer has the next block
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
