package view

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/node/chain"
)

func TestTheBackupIsNamedOnlyIfItIsAheadOfThePods(t *testing.T) {
	t.Parallel()
	n := &v1alpha1.PoSNetwork{Status: v1alpha1.PoSNetworkStatus{Backup: &v1alpha1.BackupStatus{Height: 22}}}
	advice := func(highest uint64) string {
		o := Observation{Network: n, Check: ChainCheck{Highest: highest}}
		return o.Liveness().BackupAdvice()
	}

	if got := advice(8); !strings.Contains(got, "reaches block 22") || !strings.Contains(got, "set spec.restore") {
		t.Errorf("with block 8 the advice is %q", got)
	}
	if got := advice(22); got != "" {
		t.Errorf("with all blocks the advice is %q", got)
	}
}

func TestAValidatorThatIsBehindIsPresent(t *testing.T) {
	t.Parallel()
	for _, isBehind := range []bool{true, false} {
		v := chainclient.Validator{Address: chain.Address{1}, Stake: 4, Bonded: 4, Trailing: isBehind}
		c := &Chain{
			Status:     chainclient.Status{TotalStake: 4},
			Validators: chainclient.Validators{TotalStake: 4, Validators: []chainclient.Validator{v}},
		}
		if isBehind {
			c.Status.TrailingStake = 4
		}
		o := Observation{Network: &v1alpha1.PoSNetwork{}, Chain: c, Account: &chainclient.Account{}}

		for claim, holds := range map[string]bool{
			"the node hears a quorum":     c.SeesQuorum(),
			"the keys of a quorum remain": o.Liveness().keysForQuorum(),
			"its stake is alive":          !o.Validators().HasDeadStake(v.Address),
		} {
			if holds != isBehind {
				t.Errorf("behind: %t, and %s: %t", isBehind, claim, holds)
			}
		}
	}
}
