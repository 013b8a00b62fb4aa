// Package entries turns a block and its payouts into entries: changes of one account's balance of one asset.
//
// Statements, the explorer, the SQL export and webhooks all read these entries. Apart from the names of assets, they
// are computed without state, so every node that has a block and its payouts returns the same ones. Between any two
// heights, an account's entries sum to the change of its balance. An issuer's balance is minus the outstanding amount,
// so minting and burning are ordinary lines, and the entries of an asset sum to 0.
//
// A block has a position for each transaction, and one more for its own payouts. A position has these lines, in this
// order, without those whose amount is 0 unless they never have one:
//
//	transfer        sent, received, fee; only fee if the account pays itself
//	stake, adjust   staked (what was bonded, after any refund), fee, earned
//	deal            sent and received for each part, fee
//	take            taken from the holder, taken by the issuer, fee
//	freeze          frozen or unfrozen (no amount), fee
//	keys            keys (no amount), fee
//	other kinds     fee
//	the block       returned for each stake that came back, forged
//
// An entry's id contains the number of its line, and other systems store these ids. The lines of existing kinds must
// therefore never change. The golden files in testdata fix them.
package entries
