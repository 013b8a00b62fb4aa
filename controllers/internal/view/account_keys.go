package view

import (
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// IdentifyPods gives each pod's node the address to which its consensus key is registered. A node with a wrong account key
// reports that key's address until it has the block with its registration. Its validator would count as lost meanwhile,
// and the treasury would move the stake to an account that can never register these keys.
func (vs *Validators) IdentifyPods() {
	accounts := vs.accountsByConsensusKey()
	for _, v := range vs.Pods {
		if v.Node == nil || vs.MayBeStranger(v) {
			continue
		}
		registered, known := accounts[v.Node.ConsensusKey]
		if !known || registered == v.Node.Address {
			continue
		}

		if v.Participates() { // otherwise it has a reason of its own not to vote
			v.Node.Reason = api.ReasonWrongAccountKey
			v.Node.Message = fmt.Sprintf("its consensus key is registered to %s, but its account key is that of %s: "+
				"see docs/troubleshooting.md#wrongaccountkey", registered, v.Node.Address)
		}
		v.Node.Address = registered
	}
}

func (vs *Validators) accountsByConsensusKey() map[chain.PublicKey]chain.Address {
	accounts := map[chain.PublicKey]chain.Address{}
	if vs.Genesis != nil && !vs.foreignGenesis {
		for _, v := range vs.Genesis.Validators {
			accounts[v.Keys.Consensus] = v.Address
		}
	}
	if vs.Chain != nil {
		for _, v := range vs.Chain.Validators.Validators {
			accounts[v.ConsensusKey] = v.Address
		}
	}
	delete(accounts, chain.PublicKey{}) // an answer without a key identifies no validator
	return accounts
}
