// Package replica is one node of a chain: it drives the consensus core, and turns
// the core's effects into calls of the ledger, the pool, the signer, the
// write-ahead log and the store.
//
// # One goroutine, no clock
//
// A [Replica] is not for concurrent use and starts no goroutine. Time, timers
// and the network are [Ports]; files are a vfs.FS. Package node gives it real
// ones, package sim simulated ones: both run this code.
//
// # What is durable when
//
// Effects are performed in the order in which the core returns them. A record of
// the core is synced before the next message leaves the node, except that an own new
// block is synced only before the first vote that follows it; the signer records a
// signature durably before it is sent; a block is committed to the store, in one
// synced batch, before the next height begins. So a crash at any instant leaves the
// state before an effect or after it, and [Open] continues from either with the
// same code. Fetched blocks share a batch, and the heights between them never begin. Writing each of them without a
// sync would be simpler, but every reader of the database would then have to ignore its newest records.
//
// A validator with a slow disk holds its records and votes back for a moment, in their order, and drops them if the others
// decide the height meanwhile: see hold.go.
//
// # Bounded work
//
// The work for an event is bounded by what was there when the event began. A lone validator returns after two heights,
// and a timer that an event sets fires in a later one. A forger selects transactions once: a refused transaction pays
// no fee, so its sender could otherwise keep the forger busy for ever. The room of refused transactions stays empty, so
// a sender can waste one block for the fee of one change of keys.
//
// # Errors
//
// After a failed write the replica stops: retrying could hide lost data.
// [Replica.Err] returns the reason, and the process should end. On a full disk the replica
// only pauses, and each [Replica.Tick] tries to continue.
package replica
