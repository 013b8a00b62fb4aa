package txcmd_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/cmd/posnet/internal/commands"
	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

const wouldHalt = "would halt the chain"

// withOfflineSpare returns a chain whose online validator has 25 POS and whose offline one has 10 POS. The faucet is
// its authority.
func withOfflineSpare(t *testing.T) *staker {
	t.Helper()
	s := newStaker(t)
	s.by("validator", "decide authority="+chain.Address(s.solo.Faucet.Public()).String())
	s.by("faucet", "transfer SPARE 5")
	s.by("faucet", "stake SPARE 10")
	s.by("spare", "enter")
	s.solo.Forge()
	s.disconnectSpare()
	return s
}

// disconnectSpare makes the second validator count as offline until the next block.
func (s *staker) disconnectSpare() {
	v := *s.solo.View()
	v.OnlineBy = map[chain.Address]bool{s.solo.Validator.Public(): true}
	s.solo.Publish(&v)
}

// submit types a command of an account, and makes no block.
func (s *staker) submit(who, command string) string {
	s.t.Helper()
	return clitest.Must(s.t, commands.New(), s.args(who, command)...)
}

func TestCommandsThatWouldHaltTheChainAreRefused(t *testing.T) {
	t.Parallel()
	s := withOfflineSpare(t)
	s.refused("faucet", "decide --bar VALIDATOR", "0 of 10 POS in the validator set would be online")
	s.refused("validator", "decide --bar VALIDATOR", wouldHalt)
	s.refused("validator", "unstake VALIDATOR all", wouldHalt)
	s.refused("validator", "unstake VALIDATOR 5", "20 of 30 POS")
	s.refused("faucet", "stake SPARE 2.5", "25 of 37.5 POS")

	clitest.Shows(t, clitest.Must(t, commands.New(), "query", "pool", "--node", s.remote[1]), "0 transactions")
}

func TestCommandsThatKeepTheQuorumAreSent(t *testing.T) {
	t.Parallel()
	s := withOfflineSpare(t)
	s.submit("validator", "unstake VALIDATOR 4.999")
	s.submit("faucet", "stake VALIDATOR 1")
	s.submit("faucet", "decide minStake=11")
	s.submit("spare", "decide --bar SPARE")
}

func TestAForcedCommandWarnsOfTheHalt(t *testing.T) {
	t.Parallel()
	s := withOfflineSpare(t)
	clitest.Shows(t, s.submit("validator", "unstake VALIDATOR 5 --force"), "warning: this "+wouldHalt)
	clitest.Shows(t, s.submit("faucet", "stake SPARE 3 --force"), "warning: this "+wouldHalt)
	clitest.Shows(t, s.submit("spare", "decide --bar VALIDATOR --force"), "warning: this "+wouldHalt)
}

func TestAVoteByItsIDIsCheckedToo(t *testing.T) {
	t.Parallel()
	s := withOfflineSpare(t)
	s.by("spare", "decide --bar VALIDATOR --force")
	s.disconnectSpare()

	rules := clitest.Must(t, commands.New(), "query", "params", "--node", s.remote[1])
	id := strings.Fields(strings.SplitAfter(rules, "voted on")[1])[0]
	s.refused("validator", "decide --vote "+id[:8], wouldHalt)
}

func TestChangesThatAreNotInEffectYetCount(t *testing.T) {
	t.Parallel()
	s := withOfflineSpare(t)
	s.submit("validator", "unstake VALIDATOR 3")
	s.remote[3] = filepath.Join(s.files, "another machine")
	s.refused("faucet", "stake SPARE 1", "together with pending transactions, this "+wouldHalt)

	s.solo.Forge()
	s.disconnectSpare()
	s.refused("faucet", "stake SPARE 1", "22 of 33 POS")
}

func TestAValidatorThatIsOfflineDoesNotEnterWithAThird(t *testing.T) {
	t.Parallel()
	s := newStaker(t)
	s.by("faucet", "transfer SPARE 5")
	s.by("faucet", "stake SPARE 12.5") // outside of the set it weighs nothing
	s.refused("spare", "enter", wouldHalt)

	old := newStaker(t, func(g *chain.Genesis) { g.Params = chain.ParamsV1() })
	old.refused("faucet", "stake SPARE 12.5", wouldHalt)
	old.by("faucet", "stake SPARE 12")
	old.refused("faucet", "stake SPARE 0.5", wouldHalt)
}

func TestANodeThatHearsNoQuorumCannotTellWhatIsSafe(t *testing.T) {
	t.Parallel()
	s := withOfflineSpare(t)
	v := *s.solo.View()
	v.OnlineBy = map[chain.Address]bool{s.solo.Spare: true}
	s.solo.Publish(&v)

	const unheard = "does not hear a quorum"
	s.refused("validator", "unstake VALIDATOR 10", unheard)
	s.submit("faucet", "stake SPARE 1") // more stake for a validator that is heard is always safe
	clitest.Shows(t, s.submit("validator", "unstake VALIDATOR 10 --force"), unheard)
}

func TestARefusedStakeIsCheckedBeforeItIsSentAgain(t *testing.T) {
	t.Parallel()
	for _, hasTicket := range []bool{true, false} {
		s := withOfflineSpare(t)
		if hasTicket {
			s.solo.Upgrade()
			s.solo.UpgradeToVersion4()
			s.disconnectSpare()
		} else {
			tx := chain.Tx{Kind: chain.TxStake, Nonce: 2, To: s.solo.Spare, Amount: 6 * chain.UnitsPerPOS, Fee: 1000}
			storeWithNonce(t, s.solo, s.remote[3], settlement.Refused, s.solo.Sign(httpapitest.Key(6), tx))
		}
		s.repeatRefusedStake()
	}
}

func (s *staker) repeatRefusedStake() {
	t := s.t
	const stake = "stake SPARE 6 --once a"
	s.refused("spare", stake+" --force", "the transaction was refused")
	s.by("faucet", "transfer SPARE 5")
	s.disconnectSpare()

	s.refused("spare", stake, wouldHalt)
	s.refused("spare", "resume a", wouldHalt)
	fails(t, "would halt the chain", s.args("spare", stake)...)
	clitest.Shows(t, clitest.Must(t, commands.New(), "query", "pool", "--node", s.remote[1]), "0 transactions")

	clitest.Shows(t, s.by("spare", "resume a --force"), "warning: this "+wouldHalt)
	s.disconnectSpare()
	s.by("spare", stake)
	if bonded := s.stake("spare").Total.Bonded; bonded != 6_000_000 {
		t.Errorf("%d are bonded, want 6 POS", bonded)
	}
}
