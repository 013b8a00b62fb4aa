// Package entries turns a block and its payouts into entries: changes of one account's balance of one asset.
//
// Statements, the explorer, the SQL export and webhooks all read these entries. They are computed without state, so
// every node that has a block and its payouts returns the same ones. Between any two heights, an account's entries sum
// to the change of its balance.
//
// A block has a position for each transaction, and one more for its own payouts. A position has these lines, in this
// order, without those whose amount is 0:
//
//	transfer        sent, received, fee; only fee if the account pays itself
//	stake, adjust   staked (what was bonded, after any refund), fee, earned
//	other kinds     fee
//	the block       returned for each stake that came back, forged
//
// An entry's id contains the number of its line, and other systems store these ids. The lines of existing kinds must
// therefore never change. The golden files in testdata fix them.
package entries
