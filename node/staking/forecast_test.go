package staking_test

import (
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/staking"
)

func member(stake api.Units, online bool) api.Validator {
	return api.Validator{Member: true, Stake: stake, Bonded: stake, Online: online}
}

func TestAForecastTellsWhatHaltsTheChain(t *testing.T) {
	t.Parallel()
	params := chain.DefaultParams()
	params.Staking.MinStake = 10
	params.MaxBytes = 4 * 160
	if room := ledger.MaxSetSize(&params); room != 4 {
		t.Fatalf("the set has room for %d, want 4", room)
	}
	stricter := params
	stricter.Staking.MinStake = 20

	first := chain.Address{1}
	bar := chain.Tx{Kind: chain.TxDecide, To: first, Payload: chain.BarredPayload(true)}
	enter := chain.Tx{Kind: chain.TxEnter, To: first}
	up, down := member(25, true), member(25, false)
	leaving := up
	leaving.NoteCode = api.NoteLeaves
	joining := api.Validator{Bonded: 25, NoteCode: api.NoteJoins}

	for name, c := range map[string]struct {
		set   []api.Validator
		tx    chain.Tx
		halts bool
	}{
		"barring one of four while all are online":   {[]api.Validator{up, up, up, up}, bar, false},
		"barring one of four while another is down":  {[]api.Validator{up, up, up, down}, bar, true},
		"barring the one that is down":               {[]api.Validator{down, up, up, up}, bar, false},
		"barring one of two that are down":           {[]api.Validator{down, down, up, up}, bar, false},
		"barring while another is about to leave":    {[]api.Validator{up, leaving, up, up, down}, bar, true},
		"barring while an offline one is to join":    {[]api.Validator{up, up, up, joining}, bar, true},
		"barring the last, which the chain refuses":  {[]api.Validator{up}, bar, false},
		"an offline one that enters a set with room": {[]api.Validator{{Bonded: 35}, up, up, up}, enter, false},
		"an offline one that replaces an online one": {[]api.Validator{{Bonded: 40}, up, up, up, up}, enter, true},
		"a minStake that removes online validators": {
			[]api.Validator{member(15, true), member(15, true), up, down},
			chain.Tx{Kind: chain.TxDecide, Payload: chain.ParamsPayload(&params, &stricter)}, true,
		},
		"unstaking a little, to below minStake": {
			[]api.Validator{member(10, true), up, up, down},
			chain.Tx{Kind: chain.TxAdjust, To: first, Payload: chain.TargetPayload(9)}, true,
		},
		"staking more than exists with an offline one": {
			[]api.Validator{down, up, up, up}, chain.Tx{Kind: chain.TxStake, To: first, Amount: ^uint64(0)}, true,
		},
	} {
		for i := range c.set {
			c.set[i].Address = chain.Address{byte(i + 1)}
		}
		f := staking.NewForecast(&params, c.set)
		before := f.Presence()
		f.Apply(&c.tx, uint64(c.set[0].Bonded))

		if after := f.Presence(); after.Halts(before) != c.halts {
			t.Errorf("%s: %d of %d are online, halts: %v, want %v", name, after.Online, after.Total, !c.halts, c.halts)
		}
	}
}
