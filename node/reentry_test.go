package node

import (
	"log/slog"
	"testing"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/stake"
)

func TestOnlyAReturningValidatorDelaysReadinessAndNotForEver(t *testing.T) {
	t.Parallel()
	absent := &ledger.Validator{Record: ledger.ValidatorRecord{Missed: 5}}
	otherKeys := &ledger.Validator{Forged: 1, Keys: chain.ValidatorKeys{Consensus: chain.PublicKey{1}}}

	r := reentry{log: slog.New(slog.DiscardHandler)}
	for _, step := range []struct {
		name   string
		record *ledger.Validator
		checks int64
		want   bool
	}{
		{"it is new", &ledger.Validator{}, 1, false},
		{"its keys are lost", otherKeys, 1, false},
		{"it was removed, and no check has run", absent, 0, true},
		{"it requests to enter", absent, 1, true},
		{"it has entered, and does not count yet", &ledger.Validator{}, 1, true},
		{"the chain makes no blocks", &ledger.Validator{}, reentryChecks, false},
		{"it counts, or may not enter", nil, 1, false},
		{"it was removed again", &ledger.Validator{Forged: 1}, 1, true},
	} {
		r.entering = func() (*ledger.Validator, error) { return step.record, nil }
		for range step.checks {
			r.check()
		}
		if got := r.delaysReadiness(); got != step.want {
			t.Errorf("%s: unready is %v, want %v", step.name, got, step.want)
		}
	}
}

func TestAfterAFreezeAValidatorWaitsForTheOthersButNotForEver(t *testing.T) {
	t.Parallel()
	set, err := stake.NewSet([]stake.Validator{
		{Address: chain.Address{1}, Stake: 1},
		{Address: chain.Address{2}, Stake: 1, Keys: chain.ValidatorKeys{
			Consensus: chain.PublicKey{1}, VRF: chain.PublicKey{2}, Peer: chain.PublicKey{3},
		}},
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		since  time.Duration
		online uint64
		want   bool
	}{{0, 2, true}, {5 * time.Second, 2, false}, {5 * time.Second, 1, true}, {time.Minute, 1, false}} {
		if got := mayHaveMissedRemoval(&replica.View{Validator: true, Set: set, Online: c.online}, c.since); got != c.want {
			t.Errorf("after %s, with %d of 2 online: unready is %v, want %v", c.since, c.online, got, c.want)
		}
	}
}
