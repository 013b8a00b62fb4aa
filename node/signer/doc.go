// Package signer holds a validator's keys and prevents it from contradicting itself: after a crash or a power loss, or when asked twice.
//
// # The rule
//
// A validator signs at most one message for each slot: a kind ([Proposal], [Prevote], [Precommit]) at a height and round. Slots are ordered by
// height, then round, then kind, and are used in that order only. Asked again for a slot with the same message, [Signer.Sign] returns the
// stored signature; with another message, [ErrDoubleSign]; for a slot below the highest used one, [ErrRegression].
//
// # Why a crash cannot break it
//
// A signature is durable in the sign-state BEFORE it is returned. So a crash leaves either no record, and then the signature was never sent;
// or a record, and then the next process answers that slot with the same bytes. The sign-state is a log of package wal with one record to a
// disk sector: a signature costs one write and one fdatasync in space that was allocated before, so that a full disk cannot interrupt it.
//
// # One directory, created at once
//
//	validator/consensus.pem   the key that signs
//	validator/vrf.pem         the key that proves lottery randomness
//	validator/sign-state      what consensus.pem has signed
//	validator/LOCK            held by the one process that may use them
//
// [Create] makes all of it under another name and renames the directory, so that there is never a key without its sign-state. A directory
// without the sign-state was made by something else, such as a restored or copied key: [Open] refuses it, because that key may have signed
// anything elsewhere. The sign-state names its keys and does not open for others.
//
// # When another process signs with the key
//
// This package cannot see the same key in use on another machine, or that the directory was replaced by an older copy. For both the node
// compares what its peers have with [Signer.State] before it votes, and with [Signer.Signed] what it receives later. If it finds a message that
// this signer has not signed it calls [Signer.Stop]: a record in the same log, after which nothing is signed, not even what was signed before,
// in this process or in any later one. Otherwise every restart would be another chance to contradict the other process. Only [Signer.Resume]
// lifts it, which is for an operator to decide.
package signer
