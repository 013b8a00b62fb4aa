package httpapi_test

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/keys"
)

// do puts transactions of one account into a block each.
func (w *world) do(from keys.PrivateKey, txs ...chain.Tx) {
	w.t.Helper()
	for _, tx := range txs {
		a, err := w.Account(w.t.Context(), from.Public(), false)
		if err != nil {
			w.t.Fatal(err)
		}
		if tx.Nonce = a.NextNonce; tx.Kind != chain.TxEnter {
			tx.Fee = 1000
		}
		if tx.ValidUntil == 0 {
			tx.ValidUntil = uint64(a.BlockTime.UnixMilli()) + 60_000
		}
		if _, err := w.Submit(w.t.Context(), w.Sign(from, tx)); err != nil {
			w.t.Fatalf("%s: %v", tx.Kind, err)
		}
		w.Forge()
	}
}

var spare = httpapitest.Key(6) // of Solo.Spare

const pos = chain.UnitsPerPOS

func TestAStakerSeesWhatIsEarnedAndWhatComesBackWhen(t *testing.T) {
	t.Parallel()
	w := newWorld(t, httpapi.Options{})
	self, validator := chain.Address(w.Faucet.Public()), chain.Address(w.Validator.Public())
	w.do(w.Faucet, chain.Tx{Kind: chain.TxStake, To: validator, Amount: 75 * pos}, chain.Tx{Kind: chain.TxTransfer, To: w.Spare, Amount: pos})
	var before api.Account
	w.get("/accounts/"+self.String()).is(200, &before)
	// A tenth of each fee is the forger's, and three quarters of the rest are for 75 of 100 POS: 675 twice, rounded down.
	if before.Stake != (api.AccountStake{Bonded: 75 * pos, Earned: 1349}) {
		t.Errorf("the account has at stake %+v", before.Stake)
	}
	if *before.MinFee != 1000 || before.Protocol != 2 || before.BlockTime.UnixMilli() != httpapitest.Time+2000 {
		t.Errorf("for the next transaction the account has a fee of %v, protocol %d, time %v", before.MinFee, before.Protocol, before.BlockTime)
	}
	w.do(w.Faucet, chain.Tx{Kind: chain.TxAdjust, To: validator, Payload: chain.TargetPayload(70 * pos)})
	var stake api.StakeOfAccount
	w.get("/accounts/"+self.String()+"/stake").is(200, &stake)
	if stake.Total.Bonded != 70*pos || stake.Total.Leaving != 5*pos || len(stake.Validators) != 1 || stake.Validators[0].Validator != validator || len(stake.Leaving) != 1 {
		t.Fatalf("%+v", stake)
	}
	week := uint64(7 * 24 * 3600 * 1000)
	if l := stake.Leaving[0]; l.Amount != 5*pos || l.Since != 3 || l.Blocks != 1002 || uint64(l.Until.UnixMilli()) < httpapitest.Time+week {
		t.Errorf("on its way: %+v", l)
	}
	var after api.Account
	w.get("/accounts/"+self.String()).is(200, &after)
	if collected := after.Balance + 1000 - before.Balance; collected != 1349 {
		t.Errorf("with the change %d were collected, want 1349", collected)
	}
	w.get("/accounts/nobody/stake").is(400, nil)
}

func TestAValidatorOutsideOfTheSetSeesWhatToDo(t *testing.T) {
	t.Parallel()
	w := newWorld(t, httpapi.Options{})
	out := func(code, says string, stake bool) {
		t.Helper()
		var all api.Validators
		w.get("/validators").is(200, &all)
		for _, v := range all.Validators {
			if v.Address == w.Spare && (!strings.Contains(v.Note, says) || says == "" && v.Note != "" || v.Member != stake) {
				t.Errorf("it is a member: %t, with the note %q; want %t and %q", v.Member, v.Note, stake, says)
			}
			if v.Address == w.Spare && v.NoteCode != code {
				t.Errorf("the note %q has the code %q, want %q", v.Note, v.NoteCode, code)
			}
		}
	}
	out(api.NoteExcluded, "bond 1 POS with 'posnet tx stake'", false)
	w.do(w.Faucet, chain.Tx{Kind: chain.TxStake, To: w.Spare, Amount: 5 * pos})
	out(api.NoteMayEnter, "only while the chain makes blocks", false)
	w.do(spare, chain.Tx{Kind: chain.TxEnter, To: w.Spare})
	out(api.NoteJoins, "it joins the set with block 4", false)
	w.Forge()
	out("", "", true)
	w.do(w.Faucet, chain.Tx{Kind: chain.TxAdjust, To: w.Spare, Payload: chain.TargetPayload(0)})
	out(api.NoteLeaves, "it leaves the set with block 6", true)
	w.Forge()
	w.Forge()
	out(api.NoteExcluded, "bond 1 POS", false)
}

func TestRulesAndVotesAreServedAsTheyAreNow(t *testing.T) {
	t.Parallel()
	w := newWorld(t, httpapi.Options{})
	w.do(w.Faucet, chain.Tx{Kind: chain.TxStake, To: w.Spare, Amount: 100 * pos})
	w.do(spare, chain.Tx{Kind: chain.TxEnter, To: w.Spare}) // which has 100 of 125 POS from then on
	w.Forge()
	var rules api.Rules
	w.get("/params").is(200, &rules)
	wanted := rules.Params
	wanted.MinFee = 2000
	cheaper := chain.Tx{Kind: chain.TxDecide, Payload: chain.ParamsPayload(&rules.Params, &wanted)}
	w.do(w.Validator, cheaper)
	w.get("/params").is(200, &rules)
	if len(rules.Decisions) != 1 || rules.Params.MinFee != 1000 || rules.TotalStake != 125*pos {
		t.Fatalf("%+v", rules)
	}
	d := rules.Decisions[0]
	if d.Params == nil || *d.Params != wanted || d.Stake != 25*pos || len(d.Votes) != 1 || d.Votes[0].ValidUntilTime == nil || d.Id != chain.Sum(make([]byte, 32), cheaper.Payload) {
		t.Errorf("voted on is %+v", d)
	}
	w.do(w.Faucet, chain.Tx{Kind: chain.TxTransfer, To: spare.Public(), Amount: pos})
	w.do(spare, cheaper)
	rules = api.Rules{}
	w.get("/params").is(200, &rules)
	if len(rules.Decisions) != 0 || rules.Params.MinFee != 2000 {
		t.Errorf("after enough votes there are %+v", rules)
	}
	var a api.Account
	w.get("/accounts/"+w.Spare.String()).is(200, &a)
	if *a.MinFee != 2000 {
		t.Errorf("the next payment has a fee of %d", *a.MinFee)
	}
}

func TestThePayloadOfATransactionIsDecoded(t *testing.T) {
	t.Parallel()
	w := newWorld(t, httpapi.Options{})
	w.do(w.Validator,
		chain.Tx{Kind: chain.TxAdjust, To: w.Validator.Public(), Payload: chain.TargetPayload(20 * pos)},
		chain.Tx{Kind: chain.TxDecide, To: w.Spare, Payload: chain.BarredPayload(true), ValidUntil: 50},
	)
	for height, check := range map[string]func(tx *api.Tx) bool{
		"1": func(tx *api.Tx) bool {
			return *tx.Target == 20*pos && tx.ValidUntilTime.UnixMilli() == httpapitest.Time+60_000
		},
		"2": func(tx *api.Tx) bool { return *tx.Barred && tx.Params == nil && tx.ValidUntilTime == nil },
	} {
		var b api.Block
		if w.get("/blocks/"+height).is(200, &b); len(b.Txs) != 1 || !check(&b.Txs[0]) {
			t.Errorf("block %s has %+v", height, b.Txs)
		}
	}
}

// A payment that is valid until a time expires by that.
func TestAPaymentExpiresAtItsTime(t *testing.T) {
	t.Parallel()
	w := newWorld(t, httpapi.Options{})
	tx := chain.Tx{Kind: chain.TxTransfer, Nonce: 2, To: w.Spare, Amount: 1, Fee: 1000, ValidUntil: httpapitest.Time + 2000} // nonce 1 never comes
	for _, want := range []string{"pending", "pending", "expired"} {
		var o api.Outcome
		if w.put(w.Sign(w.Faucet, tx), "").is(200, &o); o.Status != want || o.PayAgain != (want == "expired") {
			t.Errorf("at height %d it is %s, want %s", w.Tip(), o.Status, want)
		}
		w.Forge()
	}
}
