// Package statement makes the statement of an account for one asset and one period: the opening balance, the entries
// with a running balance, and the closing balance. The command line and the explorer both use it.
//
// A node knows the current balances, and some earlier ones of each busy account. [Reader.Read] takes the first balance
// after the period, and subtracts the account's entries from there back to the start of the period. A statement that
// reaches back to block 1 must open with the balance of the genesis.
//
// A period that has ended needs a later block, or a node that was current well after its end: see [SeenUntil]. The export
// to PostgreSQL follows the same rule.
//
// Kinds are only text here. An entry of an unknown kind counts like any other. Fees are in the statement of POS, whatever
// their transaction moved. An issuer's balance of its own asset is minus the outstanding amount.
//
// Days and months are those of [Period.Zone].
package statement
