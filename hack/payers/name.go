package main

import (
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

// setName gives a payment the ticket and the field of its name, as the client does.
func setName(tx *chain.Tx, genesis chain.Hash, name string) error {
	settlement.NameOf(genesis, name).SetSingle(tx, nil)
	return nil
}
