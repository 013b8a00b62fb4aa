package staking_test

import (
	"slices"
	"testing"

	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/staking"
)

func TestMembersAreGroupedByOwnerLargestFirst(t *testing.T) {
	t.Parallel()
	validators := []api.Validator{
		{Member: true, Stake: 10, Online: true},
		{Member: true, Stake: 5},
		{Owner: "outside", Online: true},
	}
	if got := staking.Owners(validators); got != nil {
		t.Errorf("no member claims an owner: got %+v", got)
	}
	validators = append(validators,
		api.Validator{Member: true, Stake: 15, Owner: "globex"},
		api.Validator{Member: true, Stake: 20, Owner: "acme", Online: true},
		api.Validator{Member: true, Stake: 40, Owner: "acme"},
	)
	want := []api.Owner{
		{Name: "acme", Stake: 60, OnlineStake: 20, Share: "66.6666", Validators: 2, Online: 1},
		{Stake: 15, OnlineStake: 10, Share: "16.6666", Validators: 2, Online: 1},
		{Name: "globex", Stake: 15, Share: "16.6666", Validators: 1},
	}
	if got := staking.Owners(validators); !slices.Equal(got, want) {
		t.Errorf("got  %+v\nwant %+v", got, want)
	}
}

func TestStakeWithAValidatorThatIsBehindEarnsNothing(t *testing.T) {
	t.Parallel()
	const want = "its node is behind: it forges no blocks, and earns nothing until it has caught up"
	if got := staking.BondNote(&api.Validator{Member: true, Stake: 10, Trailing: true}); got != want {
		t.Errorf("the note is %q", got)
	}
}
