// Package changes lists the changes of an account's balance of POS as 'posnet query history' shows them: one line for a
// transaction, with its fee, and one for each payout. Package statement has a row for each entry instead.
// A deal's line has the sum of its parts in POS. If it moves only other assets, its sender still has a line for the fee.
//
// The amounts are sums of the node's entries. The account's history adds what entries lack: the kind of a transaction,
// and transactions that changed no balance. It also supplies the amounts where a node has no entries: before its first
// block with payouts.
package changes
