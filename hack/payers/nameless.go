//go:build ignore

// The benchmark compiles this file instead of name.go against a build without protocol version 4.

package main

import "github.com/posnet/posnet/node/chain"

// setName gives a payment the ticket of its name, as the client of that build does.
func setName(tx *chain.Tx, genesis chain.Hash, name string) (err error) {
	tx.Nonce, err = chain.TicketFor(genesis, name)
	return err
}
