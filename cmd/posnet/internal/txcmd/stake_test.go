package txcmd_test

import (
	"encoding/json"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/cmd/posnet/internal/commands"
	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/keys"
)

// staker types commands of one account on a chain of one validator.
type staker struct {
	t                *testing.T
	solo             *httpapitest.Solo
	validator, files string
	remote           []string
}

func newStaker(t *testing.T, changes ...func(*chain.Genesis)) *staker {
	t.Helper()
	solo, node, _ := clitest.Served(t, changes...)
	s := &staker{t: t, solo: solo, validator: chain.Address(solo.Validator.Public()).String(), files: t.TempDir()}
	for name, key := range map[string]keys.PrivateKey{"faucet": solo.Faucet, "validator": solo.Validator, "spare": httpapitest.Key(6)} {
		if err := keys.SavePrivateFile(filepath.Join(s.files, name+".pem"), key); err != nil {
			t.Fatal(err)
		}
	}
	s.remote = []string{"--node", node, "--outbox", filepath.Join(s.files, "outbox")}
	return s
}

// by types a command of an account, and makes a block.
func (s *staker) by(who, command string) string {
	s.t.Helper()
	out := clitest.Must(s.t, commands.New(), s.args(who, command)...)
	s.solo.Forge()
	return out
}

func (s *staker) refused(who, command, says string) {
	s.t.Helper()
	clitest.Refused(s.t, commands.New(), says, s.args(who, command)...)
}

func (s *staker) args(who, command string) []string {
	command = strings.NewReplacer("VALIDATOR", s.validator, "SPARE", s.solo.Spare.String()).Replace(command)
	return byHand(slices.Concat([]string{"tx"}, strings.Fields(command), []string{"--key-file", filepath.Join(s.files, who+".pem")}, s.remote))
}

func (s *staker) stake(who string) (out api.StakeOfAccount) {
	s.t.Helper()
	text := clitest.Must(s.t, commands.New(), "query", "stake", filepath.Join(s.files, who+".pem"), "--node", s.remote[1], "-o", "json")
	if err := json.Unmarshal([]byte(text), &out); err != nil {
		s.t.Fatalf("%v: %s", err, text)
	}
	return out
}

func TestStakeIsTakenBackByWhatIsTyped(t *testing.T) {
	t.Parallel()
	s := newStaker(t)
	s.refused("faucet", "unstake VALIDATOR 5", "you have nothing with this validator")
	s.refused("validator", "collect VALIDATOR", "has earned nothing")
	s.by("faucet", "stake VALIDATOR 20")
	clitest.Shows(t, s.by("faucet", "unstake VALIDATOR 5"), "unstake 5 POS from "+s.validator, "When it comes back: posnet query stake")
	if got := s.stake("faucet"); got.Total.Bonded != 15_000_000 || got.Total.Leaving != 5_000_000 {
		t.Errorf("%+v", got.Total)
	}
	for says, command := range map[string]string{
		"you have 15 POS": "unstake VALIDATOR 15.000001", "give the amount": "unstake VALIDATOR 0", "or all": "unstake VALIDATOR everything",
		"take back more": "unstake VALIDATOR 0.000001",
	} {
		s.refused("faucet", command, says)
	}
	s.by("faucet", "transfer SPARE 1")
	before := s.stake("faucet").Total.Earned
	clitest.Shows(t, s.by("faucet", "collect VALIDATOR"), "It pays what was earned until then: 0.00")
	if got := s.stake("faucet").Total; before == 0 || got.Earned >= before || got.Bonded != 15_000_000 {
		t.Errorf("had earned %d, and has after collecting %+v", before, got)
	}
	s.by("faucet", "unstake VALIDATOR all")
	if got := s.stake("faucet"); got.Total.Bonded != 0 || got.Total.Leaving != 20_000_000 || len(got.Leaving) != 2 {
		t.Errorf("%+v", got)
	}
	clitest.Shows(t, clitest.Must(t, commands.New(), "query", "stake", filepath.Join(s.files, "faucet.pem"), "--node", s.remote[1]), "COMES BACK ABOUT", "1002 blocks", "15 POS")
	clitest.Shows(t, clitest.Must(t, commands.New(), "query", "history", filepath.Join(s.files, "faucet.pem"), "--node", s.remote[1]), "to 15 POS")
}

// What is left is counted from what there is, so one change comes after the other; and a name takes back once.
func TestStakeIsTakenBackOnce(t *testing.T) {
	t.Parallel()
	s := newStaker(t)
	s.solo.UpgradeToVersion4()
	s.by("faucet", "stake VALIDATOR 20")
	for range 3 {
		s.by("faucet", "unstake VALIDATOR 5 --once holidays")
	}
	s.refused("faucet", "unstake VALIDATOR 6 --once holidays", `it was made for "unstake 5 POS from`)
	s.refused("faucet", "transfer SPARE 6 --once holidays", "used for another payment")
	clitest.Must(t, commands.New(), s.args("faucet", "unstake VALIDATOR 1")...)
	s.refused("faucet", "unstake VALIDATOR 1", "another change of this stake is in progress")
	s.solo.Forge()
	s.by("faucet", "unstake VALIDATOR 1")
	if got := s.stake("faucet").Total; got.Bonded != 13_000_000 {
		t.Errorf("%d are left, want 13 POS", got.Bonded)
	}
}

func TestValidatorsDecideTogether(t *testing.T) {
	t.Parallel()
	s := newStaker(t)
	clitest.Shows(t, s.by("faucet", "stake SPARE 30"), "warning: stake with", "earns nothing until its node runs")
	s.by("faucet", "transfer SPARE 5")
	s.refused("faucet", "enter", "is not a registered validator")
	s.by("spare", "enter --force")
	s.solo.Forge()
	s.refused("validator", "enter", "already")
	s.by("validator", "decide minFee=0.002 unbonding=14d")
	rules := clitest.Must(t, commands.New(), "query", "params", "--node", s.remote[1])
	clitest.Shows(t, rules, "0.001 POS", "minFee from 0.001 POS to 0.002 POS", "unbonding from 7d to 14d", "25 POS of 55 POS")
	id := strings.Fields(rules[strings.Index(rules, "voted on"):])[2]
	s.refused("spare", "decide --vote ffff", "nothing with this id")
	s.by("spare", "decide --vote "+id[:8])
	clitest.Shows(t, clitest.Must(t, commands.New(), "query", "params", "--node", s.remote[1]), "0.002 POS", "14d")
	clitest.Shows(t, clitest.Must(t, commands.New(), s.args("faucet", "transfer SPARE 1")...), "0.002 POS") // the genesis has 0.001

	s.by("validator", "decide --bar SPARE")
	s.by("spare", "decide --bar SPARE")
	clitest.Shows(t, clitest.Must(t, commands.New(), "query", "validators", "--node", s.remote[1]), "it leaves the set with block")
	s.solo.Forge()
	s.solo.Forge()
	clitest.Shows(t, clitest.Must(t, commands.New(), "query", "validators", "--node", s.remote[1]), "it is barred from the validator set until")
	clitest.Shows(t, clitest.Must(t, commands.New(), "query", "stake", s.solo.Spare.String(), "--node", s.remote[1]), "not in the set: it is barred")
	clitest.Shows(t, clitest.Must(t, commands.New(), "query", "stake", s.validator, "--node", s.remote[1]), "in the set with 25 POS, 100.0000 %")
	s.refused("spare", "enter", "posnet tx decide --admit")
	for says, command := range map[string]string{
		"one thing at a time": "decide", "NAME=VALUE": "decide minFee", "there are minTxs": "decide fee=1", "cannot be changed": "decide setDelay=3", "not an address": "decide --bar me",
		"nothing left to decide": "decide minFee=0.002", "is barred from the validator set already": "decide --bar SPARE",
	} {
		s.refused("validator", command, says)
	}
	for says, command := range map[string]string{
		"minFee is given twice": "decide minFee=0.1 minFee=0.2", "commission is 101%: it must be from 0% to 100%": "decide commission=101%",
		"unbonding is 0s: it must be from 1ms to 90d": "decide unbonding=0s", "maxTxs is 5000: it must be from 10000 to": "decide minTxs=10000",
	} {
		s.refused("validator", command, says)
	}
	s.refused("faucet", "decide minFee=0.1", "only those decide")
}

func TestAVoteThatReplacesAnotherSaysSo(t *testing.T) {
	t.Parallel()
	s := newStaker(t)
	s.by("faucet", "stake SPARE 30")
	s.by("faucet", "transfer SPARE 5")
	s.by("spare", "enter --force")
	s.solo.Forge()
	if out := s.by("validator", "decide minFee=0.002"); strings.Contains(out, "replaces") {
		t.Errorf("a first vote: %s", out)
	}
	clitest.Shows(t, s.by("validator", "decide --bar SPARE"), "this one replaces yours for ")
}

func TestWhoStakesIsWarnedOfWhatComesLater(t *testing.T) {
	t.Parallel()
	s := newStaker(t)
	if out := s.by("validator", "stake VALIDATOR 1"); strings.Contains(out, "warning") {
		t.Errorf("with 9 POS left: %s", out)
	}
	clitest.Shows(t, s.by("faucet", "stake VALIDATOR 999.999"), "warning: 0 POS stay in your balance", "posnet tx unstake")
	for _, command := range []string{"unstake VALIDATOR 5", "collect VALIDATOR"} {
		s.refused("faucet", command, "send a little POS to pos1")
	}
	s.refused("faucet", "unstake VALIDATOR -1", "-1 is below 0")

	old := newStaker(t, func(g *chain.Genesis) {
		g.Params = chain.ParamsV1()
	})
	clitest.Shows(t, old.by("faucet", "stake VALIDATOR 1"), "stake never leaves", "Upgrade the protocol")
}

// goOffline makes all validators with stake count as offline until the next block.
func (s *staker) goOffline() {
	v := *s.solo.View()
	v.Online, v.OnlineBy = 0, nil
	s.solo.Publish(&v)
}

func TestStakeThatEarnsNothingSaysWhy(t *testing.T) {
	t.Parallel()
	s := newStaker(t)
	s.by("faucet", "stake VALIDATOR 20")
	s.by("faucet", "stake SPARE 30")
	shows := func(parts ...string) {
		t.Helper()
		clitest.Shows(t, clitest.Must(t, commands.New(), "query", "stake", filepath.Join(s.files, "faucet.pem"), "--node", s.remote[1]), parts...)
	}
	shows(s.solo.Spare.String() + ": it earns nothing outside of the validator set: ")
	s.goOffline()
	shows(s.validator + ": its node is offline: it forges no blocks, and earns nothing")
}

func TestWhoStakesIsWarnedOfAValidatorThatEarnsNothing(t *testing.T) {
	t.Parallel()
	s := newStaker(t)
	s.by("validator", "decide --bar SPARE")
	clitest.Shows(t, s.by("faucet", "stake SPARE 2"), "earns nothing while that is not in the validator set: it is barred")
	s.goOffline()
	clitest.Shows(t, s.by("faucet", "stake VALIDATOR 2"), "earns nothing until its node runs")
}

func TestADecisionSaysWhomItRemoves(t *testing.T) {
	t.Parallel()
	s := newStaker(t)
	s.by("faucet", "stake SPARE 30")
	s.by("faucet", "transfer SPARE 5")
	s.by("spare", "enter --force")
	s.solo.Forge()
	s.solo.Forge()
	clitest.Shows(t, s.by("validator", "decide minStake=28"), "warning: minStake=28 would remove 1 of 2 validators from the set")
	id := strings.Fields(strings.SplitAfter(clitest.Must(t, commands.New(), "query", "params", "--node", s.remote[1]), "voted on")[1])[0]
	clitest.Shows(t, clitest.Must(t, commands.New(), s.args("spare", "decide --vote "+id[:8])...), "would remove 1 of 2 validators")
}

func TestRewardsForEmptyWorkAreWarnedOf(t *testing.T) {
	t.Parallel()
	const says = "warning: blockReward is above 0"
	s := newStaker(t)
	clitest.Shows(t, s.by("validator", "decide blockReward=1"), says)
	if out := s.by("validator", "decide minFee=0.002"); strings.Contains(out, "blockReward") {
		t.Errorf("a decision that leaves the reward alone: %s", out)
	}
}

func TestStakeThatGivesOneValidatorAThirdIsWarnedOf(t *testing.T) {
	t.Parallel()
	s := newStaker(t)
	s.by("faucet", "transfer SPARE 5")
	if out := s.by("faucet", "stake SPARE 10"); strings.Contains(out, "all stake") {
		t.Errorf("10 of 35 POS: %s", out)
	}
	s.by("spare", "enter")
	s.solo.Forge()
	s.solo.Forge()
	clitest.Shows(t, s.by("faucet", "stake SPARE 5"), "37 % of all stake, and the chain halts whenever it stops. Up to 2.499999 POS leave")
	if out := s.by("faucet", "stake VALIDATOR 5"); strings.Contains(out, "all stake") {
		t.Errorf("a validator that had more than a third before: %s", out)
	}
}

// With a stake from another machine on its way, collecting could have taken that back.
func TestOnlyStakeThatIsKnownIsChanged(t *testing.T) {
	t.Parallel()
	s := newStaker(t)
	s.by("faucet", "stake VALIDATOR 20")
	box := s.remote[3]
	s.remote[3] = filepath.Join(s.files, "another machine")
	clitest.Must(t, commands.New(), s.args("faucet", "stake VALIDATOR 10")...)
	s.remote[3] = box
	s.refused("faucet", "collect VALIDATOR", "transaction 2 of this account was sent from elsewhere and is not final")
	s.refused("faucet", "unstake VALIDATOR 5", "was sent from elsewhere")
	s.solo.Forge()
	clitest.Must(t, commands.New(), s.args("faucet", "transfer SPARE 1")...) // known, and harmless
	s.by("faucet", "collect VALIDATOR")
	if got := s.stake("faucet").Total; got.Bonded != 30_000_000 || got.Leaving != 0 {
		t.Errorf("%+v", got)
	}
}

func TestWhoRegistersIsToldWhatComesNext(t *testing.T) {
	t.Parallel()
	s := newStaker(t)
	dir := filepath.Join(s.files, "n9")
	clitest.Must(t, commands.New(), "init", "--data-dir", dir)
	s.by("faucet", "transfer "+filepath.Join(dir, "account.pem")+" 1")
	clitest.Shows(t, clitest.Must(t, commands.New(), append([]string{"tx", "register", "--data-dir", dir}, s.remote...)...), "Next: bond 1 POS or more", "posnet tx stake pos1", "joins the validator set automatically")
}

// On a chain of version 1 payments and stake work as before, and errors explain why the rest does not.
func TestOldChainsGoOnAsTheyAre(t *testing.T) {
	t.Parallel()
	s := newStaker(t, func(g *chain.Genesis) { g.Params = chain.ParamsV1(); g.Params.SetDelay = 2 })
	if tx := s.sent("transfer SPARE 1"); tx.ValidUntil < 20_000 || tx.ValidUntil > 60_000 {
		t.Errorf("a payment is valid until %d, want a height", tx.ValidUntil)
	}
	clitest.Shows(t, clitest.Must(t, commands.New(), "query", "validators", "--node", s.remote[1]), "no stake is bonded to it")
	s.by("faucet", "stake SPARE 5")
	clitest.Shows(t, clitest.Must(t, commands.New(), "query", "stake", s.solo.Spare.String(), "--node", s.remote[1]), "it joins the set with block")
	clitest.Shows(t, clitest.Must(t, commands.New(), "query", "params", "--node", s.remote[1]), "protocol      1", "minFee", "total supply  1035 POS")
	for _, command := range []string{"unstake SPARE 5", "collect SPARE", "enter", "decide minFee=1"} {
		s.refused("faucet", command, "protocol version 1")
	}
	s.refused("faucet", "transfer SPARE 1 --valid-until 2h", "knows no times: give a height")
}

// sent is the transaction that a command of the faucet puts into a block.
func (s *staker) sent(command string) api.Tx {
	s.t.Helper()
	s.by("faucet", command)
	var b api.Block
	if err := json.Unmarshal([]byte(clitest.Must(s.t, commands.New(), "query", "block", "-o", "json", "--node", s.remote[1])), &b); err != nil || len(b.Txs) != 1 {
		s.t.Fatalf("%v: %+v", err, b)
	}
	return b.Txs[0]
}

func TestHowLongATransactionIsValidIsTyped(t *testing.T) {
	t.Parallel()
	s := newStaker(t)
	at := func(flag string) api.Tx { return s.sent("transfer SPARE 1 " + flag) }
	if tx := at(""); tx.ValidUntilTime == nil {
		t.Errorf("by itself it is valid until %d", tx.ValidUntil)
	}
	if tx := at("--valid-until 77"); tx.ValidUntil != 77 {
		t.Errorf("it is valid until %d, want height 77", tx.ValidUntil)
	}
	if tx := at("--valid-until 2099-12-24T18:00:00Z"); tx.ValidUntilTime == nil || tx.ValidUntilTime.Year() != 2099 {
		t.Errorf("it is valid until %v", tx.ValidUntilTime)
	}
	if short, long := at("--valid-until 1d"), at("--valid-until 3d"); long.ValidUntil-short.ValidUntil < 47*3600*1000 {
		t.Errorf("for one day is until %d, and for three until %d", short.ValidUntil, long.ValidUntil)
	}
	s.refused("faucet", "transfer SPARE 1 --valid-until soon", "write a height, a time from now")
}

func TestAValidatorIsRegisteredFromItsDataDirectory(t *testing.T) {
	t.Parallel()
	solo, url, faucet := clitest.Served(t)
	dir := filepath.Join(t.TempDir(), "n3")
	clitest.Must(t, commands.New(), "init", "--data-dir", dir)
	address := strings.TrimSpace(clitest.Must(t, commands.New(), "keys", "show", filepath.Join(dir, "account.pem"), "--address"))
	clitest.Must(t, commands.New(), "tx", "transfer", address, "10", "--key-file", faucet, "--node", url)
	solo.Forge()
	clitest.Shows(t, clitest.Must(t, commands.New(), "tx", "register", "--data-dir", dir, "--node", url), address, "pending")
	solo.Forge()
	clitest.Shows(t, clitest.Must(t, commands.New(), "query", "block", "2", "--node", url), "register")
}
