package commands_test

import (
	"fmt"
	"math/rand/v2"
	"net/http/httptest"
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/assets"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/ledger"
)

// holding is the balance of one account in one asset.
type holding struct {
	account chain.Address
	asset   string
}

// balances are in base units.
type balances map[holding]int64

// mixedChain has every kind of transaction and of entry.
type mixedChain struct {
	*httpapitest.Solo
	t        *testing.T
	url      string
	accounts []chain.Address
	units    map[chain.AssetID]assets.Unit
	opening  balances // of the genesis
}

func newMixedChain(t *testing.T, seed uint64) *mixedChain {
	t.Helper()
	c := &mixedChain{t: t, opening: balances{}}
	c.Solo = httpapitest.New(t, func(g *chain.Genesis) {
		g.Params.BlockReward, g.Params.EvidenceMaxAge, g.Params.Staking.Unbonding = 1007, 4, 4000
		for _, account := range g.Accounts {
			c.opening[holding{account.Address, api.AssetPOS}] = int64(account.Balance)
		}
	})
	server, err := httpapi.New(c.Solo, httpapi.Options{Limits: httpapi.Limits{Rate: -1}})
	require.NoError(t, err)
	web := httptest.NewServer(server.Handler())
	t.Cleanup(web.Close)
	c.url = web.URL

	m := c.Trade()
	c.accounts = []chain.Address{
		m.Bank.Address, m.Acme.Address, m.Mill.Address, m.Worker.Address, m.Stranger.Address, c.Validator.Public(),
	}
	c.units = map[chain.AssetID]assets.Unit{
		chain.POS:     assets.POS(),
		m.EuroID:      {Asset: httpapitest.Euro, Decimals: 2},
		m.BoltID:      {Asset: httpapitest.Bolt},
		m.LookalikeID: {Asset: httpapitest.Lookalike, Decimals: chain.MaxDecimals},
	}

	c.UpgradeToVersion4()
	c.stake(m)
	c.payAtRandom(m, rand.New(rand.NewPCG(seed, 0)))
	c.govern(m)
	return c
}

// stake bonds stake, raises it with a refund, and takes some back, which returns during the next blocks.
func (c *mixedChain) stake(m *httpapitest.Market) {
	const pos = chain.UnitsPerPOS
	validator := chain.Address(c.Validator.Public())
	for _, tx := range []chain.Tx{
		{Kind: chain.TxStake, To: validator, Amount: 20 * pos},
		{Kind: chain.TxAdjust, To: validator, Amount: 10 * pos, Payload: chain.TargetPayload(24 * pos)},
		{Kind: chain.TxAdjust, To: validator, Payload: chain.TargetPayload(12 * pos)},
	} {
		c.Commit(c.Approve(tx, m.Bank.Own()))
		c.Forge() // so that the stake earns
	}
}

// payAtRandom forges blocks with a transfer and a named deal each. Both senders are issuers, so they never lack funds.
func (c *mixedChain) payAtRandom(m *httpapitest.Market, random *rand.Rand) {
	payees := []httpapitest.Party{m.Acme, m.Worker} // not Mill, whose holding is frozen
	amount := func() uint64 { return 1 + random.Uint64N(10_000) }

	for block := range 20 {
		transfer := chain.Tx{Kind: chain.TxTransfer, To: c.accounts[random.IntN(len(c.accounts))], Amount: amount()}

		var parts []chain.Part
		for part := range 1 + random.IntN(5) {
			asset := []chain.AssetID{chain.POS, m.EuroID}[random.IntN(2)]
			parts = append(parts, m.Bank.Gives(payees[random.IntN(len(payees))], amount(), asset, fmt.Sprint(block, "-", part)))
		}
		name := httpapitest.Name{Genesis: c.GenesisHash(), Text: fmt.Sprint("bills-", block)}

		c.Commit(c.Approve(transfer, m.Stranger.Own()), c.Approve(name.Single(httpapitest.Deal(parts...)), m.Bank.Own()))
	}
}

// govern lets Mill become a validator, and votes for a higher fee.
func (c *mixedChain) govern(m *httpapitest.Market) {
	mill := m.Mill.Address
	consensus, vrf, peer := httpapitest.Key(41), httpapitest.Key(42), httpapitest.Key(43)
	r := &chain.Registration{Keys: chain.ValidatorKeys{Consensus: consensus.Public(), VRF: vrf.Public(), Peer: peer.Public()}}
	message := chain.RegistrationMessage(c.GenesisHash(), mill, &r.Keys)
	r.ConsensusProof, r.VRFProof, r.PeerProof = consensus.Sign(message), vrf.Sign(message), peer.Sign(message)

	c.Commit(c.Approve(chain.Tx{Kind: chain.TxRegister, To: mill, Payload: chain.Encode(r)}, m.Mill.Own()))
	c.Commit(c.Approve(chain.Tx{Kind: chain.TxStake, To: mill, Amount: 2 * chain.UnitsPerPOS}, m.Mill.Own()))

	account, err := c.Account(c.t.Context(), mill, false)
	require.NoError(c.t, err)
	c.Commit(c.Sign(m.Mill.Key, chain.Tx{Kind: chain.TxEnter, To: mill, Nonce: account.NextNonce, ValidUntil: 1000})) // without a fee

	present := c.View().Params
	wanted := present
	wanted.MinFee++
	vote := chain.Tx{Kind: chain.TxDecide, Payload: chain.ParamsPayload(&present, &wanted)}
	c.Commit(c.Approve(vote, httpapitest.Signer{Key: c.Validator}))
}

// ledgerBalances reads the state itself, which no way of reading payments shares.
func (c *mixedChain) ledgerBalances() balances {
	c.t.Helper()
	state, all := c.Store().StateReader(), balances{}
	for _, address := range c.accounts {
		account, err := ledger.ReadAccount(state, address)
		require.NoError(c.t, err)
		all[holding{address, api.AssetPOS}] = int64(account.Balance)

		for number, unit := range c.units {
			if unit.IsPOS() {
				continue
			}
			asset, err := ledger.ReadAsset(state, number)
			require.NoError(c.t, err)
			held, err := ledger.ReadHolding(state, address, number, asset)
			require.NoError(c.t, err)

			units := int64(held.Amount)
			if address == asset.Issuer {
				units = -units // its holding counts what is outstanding
			}
			all[holding{address, unit.Asset}] = units
		}
	}
	return all
}
