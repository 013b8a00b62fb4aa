// Package sim runs a whole network in one goroutine and in simulated time: the real consensus, ledger, pool, catch-up, signer, write-ahead
// log and store, on a simulated clock, network and disks. One seed determines all of it.
//
// The same [Config] gives the same run, to the byte of its trace hash. So anybody can replay a violation from its seed, and a
// fixed bug is a seed that keeps passing.
//
// Disks are in memory, and lose what was not synced when a machine crashes. Pebble's background goroutines have no influence on a run.
//
// Every run is checked for broken promises. They are about agreement, equivocation, durability, the lottery, the state
// (recomputed by package ledger/reference), that no name or invoice is paid twice, the bounds of queues, evidence, and progress once the
// faults have ended.
package sim
