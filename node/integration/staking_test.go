package integration

import (
	"encoding/hex"
	"path/filepath"
	"testing"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/keys"
)

// put signs a transaction of any account with the nonce that the chain has, and returns its status.
func (network *testNet) put(i int, key keys.PrivateKey, tx chain.Tx) string {
	network.t.Helper()
	c := network.client(i)
	a, err := c.Account(network.t.Context(), key.Public(), false)
	if err != nil {
		network.t.Fatal(err)
	}
	if tx.From, tx.Nonce = key.Public(), a.NextNonce; tx.ValidUntil == 0 {
		tx.ValidUntil = client.Expiry(a)
	}
	raw := chain.Encode(&chain.SignedTx{Tx: tx, Signature: key.Sign(chain.TxMessage(network.genesis.Hash(), &tx))})
	var status string
	network.eventually("the transaction has an outcome: "+tx.Kind.String(), func() bool {
		o, err := c.Put(network.t.Context(), raw, 30*time.Second)
		if err != nil {
			network.t.Fatalf("%s: %v", tx.Kind, err)
		}
		status = o.Status
		return status != "pending"
	})
	return status
}

func TestANodeTellsWhatIsAtStakeAndWhatIsVotedOn(t *testing.T) {
	t.Parallel()
	network := newTestNet(t, 2, func(p *chain.Params) { p.Staking.MinStake = 1 })
	network.start(0)
	network.start(1)
	validator := network.genesis.Validators[0].Address
	less := chain.Tx{Kind: chain.TxAdjust, To: validator, Payload: chain.TargetPayload(60)}
	if became := network.put(0, network.faucet, less); became != "final" {
		t.Fatalf("less stake is %s", became)
	}
	less.ValidUntil = chain.FirstTime // which was long ago
	if became := network.put(0, network.faucet, less); became != "expired" {
		t.Errorf("what was valid until 2004 is %s", became)
	}
	voter, _, err := keys.LoadPrivateFile(filepath.Join(network.dirs[1], "account.pem"))
	if err != nil {
		t.Fatal(err)
	}
	params := network.genesis.Params
	params.Staking.Unbonding *= 2
	vote := chain.Tx{Kind: chain.TxDecide, Payload: chain.ParamsPayload(&network.genesis.Params, &params)}
	if became := network.put(1, voter, vote); became != "final" {
		t.Fatalf("the vote is %s", became)
	}
	for _, when := range []string{"at once", "after a restart"} {
		c := network.client(1)
		s, err := c.StakeOf(t.Context(), network.faucet.Public())
		if err != nil {
			t.Fatal(err)
		}
		if s.Total.Bonded != 160 || s.Total.Leaving != 40 || len(s.Validators) != 2 || len(s.Leaving) != 1 || s.Leaving[0].Validator != validator {
			t.Errorf("%s the faucet has %+v", when, s)
		} else if week := time.Until(s.Leaving[0].Until.Time); week < 6*24*time.Hour || week > 40*24*time.Hour {
			t.Errorf("%s 40 come back in %s", when, week)
		}
		own, err := c.StakeOf(t.Context(), voter.Public())
		if err != nil || own.Own == nil || !own.Own.Member {
			t.Errorf("%s the validator is %+v, %v", when, own, err)
		}
		r, err := c.Rules(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if len(r.Decisions) != 1 || r.Decisions[0].Params == nil || *r.Decisions[0].Params != params || r.Decisions[0].Id != chain.Sum(make([]byte, 32), vote.Payload) {
			t.Errorf("%s is voted on %+v, want %s", when, r.Decisions, hex.EncodeToString(vote.Payload))
		}
		network.stop(1)
		network.start(1)
	}
}
