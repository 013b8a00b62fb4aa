// Package mempool holds the transactions that wait for a block: each decoded, signature-checked and affordable.
//
// # What is in the pool
//
// The pool keeps, per account, the transactions in order of nonce. Those that follow the account's decided nonce without a
// gap are executable; those behind a gap are queued until it is filled. A transaction with a ticket is executable at once.
//
// The pool reserves what waiting transactions take from each account and asset, from any sender. Together they never exceed
// the decided balance, or what an issuer's limit leaves: what waits can be paid, whatever order blocks include it in. Money that
// another waiting transaction would bring does not count. A deal in which another account gives is never queued, because it
// would hold that account's units at no cost.
//
// So executing what [Pool.Select] returns, in its order, never meets a wrong nonce or a missing balance. The exception is what
// follows a change of keys, a freeze or a take, which no waiting transaction may keep out. Checks that only the ledger can do (is
// the receiver of stake registered?) come in through [Config.Check]; a transaction whose execution fails nevertheless is removed
// with [Pool.Remove].
//
// After a block, the pool reads the funds of the accounts that the block affected, and drops transactions only if one is
// overdrawn. It checks agreement again for accounts with new keys, and receivers for assets with a freeze. It checks all fees
// when the minimum rises, and asks [Config.Check] again. So a node that never forges drops what the forgers would refuse.
//
// # Names and invoices
//
// Two transactions are rivals if the ledger may refuse one after the other: they give one invoice different owners, use one name
// without being deals of one run, or one is nameless and uses a ticket that the other's name needs. The first to arrive stays, and the
// second gets pool_full, since the first may never become final. Only a cancellation expels others: the waiting deals of its name.
// After a block, the rivals of its transactions are checked against the new state.
//
// # Limits and eviction
//
// The pool is bounded in transactions and bytes, and each sender in transactions. A transaction's price is its fee per weight. A
// full pool evicts the lowest priority: first a queued last transaction of an account, which no block can include now, then the
// executable last one or ticket with the lowest price. The new transaction must be executable itself, have a higher price than
// each executable one that it evicts, and pay more than their prices together, so evicting costs more than waiting. Evicting from
// the end of an account never opens a gap.
// A waiting transaction is replaced by one of the same account and nonce or ticket that pays at least a tenth more, unless the
// two have different names.
//
// Selection is by price, then by arrival: the same arrivals give the same selection.
//
// # Cost of a hostile transaction
//
// Cheapest check first: size and canonical encoding, duplicate, fee and expiry, room, nonce, who must agree, invoices, rivals,
// the fee of a replacement and balances. Only then come public keys and signatures (ZIP-215, in batches in [Pool.AddAll]), and last
// the receivers of a deal. A client without a funded account never reaches the signature check.
//
// The id does not cover approvals, which a relay can alter. So the pool remembers no refusal, and vouches only for exact bytes.
//
// A Pool is safe for concurrent use and starts no goroutine. Reads of the state happen under its lock, so that an
// admission and [Pool.Committed] cannot interleave.
package mempool
