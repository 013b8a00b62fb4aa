// Package history finds the transactions of an account.
//
// An [Index] follows the chain and keeps an entry for each account that a transaction concerns, and for each asset that
// it moves. Those of the newest blocks are in memory; they are written late, sorted and many at once. After a crash, or
// when the index was turned off for a while, the missing ones are made from the blocks. Old entries are deleted with
// their blocks.
//
// A [Position] is a place between two final transactions. It means the same on every node of a chain and forever, so that readers can continue
// on any node from where they stopped.
package history
