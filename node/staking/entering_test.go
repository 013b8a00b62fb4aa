package staking_test

import (
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
)

func TestAValidatorIsEnteringFromWhenItMayEnterUntilItCounts(t *testing.T) {
	t.Parallel()
	account := httpapitest.Key(40)
	self := account.Public()
	solo := httpapitest.New(t, func(g *chain.Genesis) {
		g.Accounts = append(g.Accounts, chain.GenesisAccount{Address: self, Balance: 100 * chain.UnitsPerPOS})
		g.Sort()
		g.Params.SetDelay = 2
	})
	var nonce uint64
	commit := func(tx chain.Tx) {
		nonce++
		tx.Nonce, tx.To, tx.ValidUntil = nonce, self, 1000
		solo.ForgeWith([][]byte{solo.Sign(account, tx)})
	}
	expect := func(when string, want bool) {
		t.Helper()
		if v, err := solo.Entering(self); err != nil || (v != nil) != want {
			t.Errorf("%s: got %+v, %v; want entering: %v", when, v, err, want)
		}
	}
	expect("unregistered", false)

	consensus, vrf, peer := httpapitest.Key(41), httpapitest.Key(42), httpapitest.Key(43)
	public := chain.ValidatorKeys{Consensus: consensus.Public(), VRF: vrf.Public(), Peer: peer.Public()}
	message := chain.RegistrationMessage(solo.GenesisHash(), self, &public)
	commit(chain.Tx{Kind: chain.TxRegister, Fee: 1000, Payload: chain.Encode(&chain.Registration{
		Keys: public, ConsensusProof: consensus.Sign(message), VRFProof: vrf.Sign(message), PeerProof: peer.Sign(message),
	})})
	expect("the ledger would refuse it", false)

	const stake = 10 * chain.UnitsPerPOS
	commit(chain.Tx{Kind: chain.TxAdjust, Fee: 1000, Amount: stake, Payload: chain.TargetPayload(stake)})
	expect("staked", true)
	commit(chain.Tx{Kind: chain.TxEnter})
	expect("in a scheduled set", true)
	solo.Forge()
	expect("in the active set", false)
}
