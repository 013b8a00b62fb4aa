package integration

import (
	"fmt"
	"slices"
	"testing"

	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/keys"
)

func TestMetricsTellWhatStakeEarnsWhatLeavesAndWhoIsOutside(t *testing.T) {
	t.Parallel()
	network := newTestNet(t, 2, func(p *chain.Params) {
		p.Authority = keys.FromSeed(chain.Sum([]byte(t.Name()))).Public() // the faucet
		p.Staking.MinStake = 1
	})
	network.start(0)
	network.start(1)
	is := func(i int, name string, want float64) {
		t.Helper()
		network.eventually(name, func() bool { return network.metric(i, "posnet_"+name) == want })
	}
	const always = 1 << 39 // a height
	validator, final := network.genesis.Validators[0].Address, "?wait=final&timeout=30s"
	i := 0
	if network.self(1).Address == validator.String() {
		i = 1
	}

	network.sign(0, chain.Tx{Kind: chain.TxTransfer, Nonce: 1, To: validator, Amount: 1, Fee: 1000}, final)
	earned := func(name string) float64 {
		return network.metric(0, "posnet_"+name) + network.metric(1, "posnet_"+name)
	}
	network.eventually("commission and rewards", func() bool {
		return earned(`validator_rewards_total{to="forger"}`) == 100 && earned(`validator_rewards_total{to="stakers"}`) == 900 && earned("validator_rewards_due") == 900
	})
	for name, want := range map[string]float64{
		"commission_ratio": 0.1, "min_stake": 1, "protocol_version": 2, "protocol_known_version": chain.HeaderVersion, "protocol_upgrade_height": 0, "validator_bonded_stake": 100,
	} {
		is(i, name, want)
	}

	network.sign(0, chain.Tx{Kind: chain.TxAdjust, Nonce: 2, To: validator, ValidUntil: always, Payload: chain.TargetPayload(60)}, final)
	is(i, "leaving_stake", 40)
	is(i, "validator_bonded_stake", 60)
	network.sign(0, chain.Tx{Kind: chain.TxDecide, Nonce: 3, To: validator, ValidUntil: always, Payload: chain.BarredPayload(true)}, final)
	is(i, `validator_outside{reason="barred"}`, 1)
	is(i, `validator_outside{reason="jailed"}`, 0)
	is(1-i, `validator_outside{reason="barred"}`, 0)
	network.stop(i)
	network.start(i)
	is(i, "leaving_stake", 40) // counted again after a start
}

func TestMetricsAndTheAPIShowEachOwnersStakeAndWhoIsAway(t *testing.T) {
	t.Parallel()
	network := newTestNet(t, 4, nil)
	owners := []string{"acme", "acme", "globex", ""}
	network.tune = func(i int, cfg *node.Config) { cfg.Owner = owners[i] }
	for i := range owners {
		network.start(i)
	}
	online := func(want ...string) {
		t.Helper()
		network.eventually(fmt.Sprint("owners ", want), func() bool {
			var status api.Status
			var set api.Validators
			network.get(0, "status", &status)
			network.get(0, "validators", &set)
			return slices.Equal(status.Owners, set.Owners) && slices.EqualFunc(set.Owners, want, func(o api.Owner, want string) bool {
				return fmt.Sprint(o.Name, "=", o.Online) == want
			})
		})
	}
	online("acme=2", "=1", "globex=1")
	network.stop(2)
	online("acme=2", "=1", "globex=0")
	for name, quarters := range map[string]float64{
		`stake{owner="acme"}`: 2, `stake{owner="globex"}`: 1, `stake{owner="no_owner"}`: 1, `online_stake{owner="acme"}`: 2, `online_stake{owner="globex"}`: 0,
	} {
		if got, want := network.metric(0, "posnet_owner_"+name), quarters*network.metric(0, "posnet_total_stake")/4; got != want {
			t.Errorf("%s: got %v, want %v", name, got, want)
		}
	}
}
