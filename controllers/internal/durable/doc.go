// Package durable writes what must outlive a network: the owner references of its data, and the records of its validators,
// restores and recoveries.
//
// Validators with brought keys and empty volumes could finalise a second chain on the same genesis. So this package also
// records that the chain has begun, and tells the nodes, which then wait for it.
package durable
