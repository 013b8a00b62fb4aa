// Package query answers the queries of the API about a chain: blocks, accounts, stake, histories, events, entries and balances. It reads the
// store and what the node published last, so nothing here waits for consensus.
package query
