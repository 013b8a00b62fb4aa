package measure

import (
	"bytes"
	"log/slog"
	"testing"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/internal/lag"
	"github.com/posnet/posnet/node/internal/metrics"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/signer"
	"github.com/posnet/posnet/node/stake"
)

func TestRewardsCountWhatABlockHasEarned(t *testing.T) {
	t.Parallel()
	counted := metrics.New()
	NewRecorder(Config{Metrics: counted}).recordRewards(&ledger.Outcome{Income: 1000, Params: chain.Params{BlockReward: 50_000}})

	rewards := counted.Validator.Rewards
	total := testutil.ToFloat64(rewards.WithLabelValues("forger")) + testutil.ToFloat64(rewards.WithLabelValues("stakers"))
	if total != 1000 {
		t.Fatalf("the rewards are %v, want the block's income of 1000", total)
	}
}

func TestOnlyNewBlocksAreLogged(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		target           uint64
		proposed, logged bool
	}{
		"proposed":                         {300, true, true},
		"fetched at the end of the chain":  {101, false, true},
		"fetched while catching up":        {300, false, false},
		"old, and fetched from a follower": {0, false, false},
	} {
		var out bytes.Buffer
		progress := func() lag.Progress { return lag.Progress{Target: c.target} }
		r := NewRecorder(Config{Log: slog.New(slog.NewTextHandler(&out, nil)), Progress: progress})
		r.published = &replica.View{}
		block := &chain.Block{Header: chain.Header{Height: 100}}
		r.logBlock(&replica.FinalBlock{Block: block, Certificate: &chain.Certificate{}, Proposed: c.proposed})
		if (out.Len() > 0) != c.logged {
			t.Errorf("%s: the log is %q", name, &out)
		}
	}
}

func TestABlockThatBecomesFinalDuringCrashRecoveryIsLoggedWithoutAView(t *testing.T) {
	t.Parallel()
	var out bytes.Buffer
	needsView := func() lag.Progress {
		t.Error("the target was read before the first view")
		return lag.Progress{}
	}
	r := NewRecorder(Config{Log: slog.New(slog.NewTextHandler(&out, nil)), Progress: needsView})

	r.logBlock(&replica.FinalBlock{Block: &chain.Block{}, Certificate: &chain.Certificate{}})
	if out.Len() == 0 {
		t.Error("the block is not logged")
	}
}

func TestABlockCountsOnceIfTheNodeHasForgedOrSignedItSinceItsStart(t *testing.T) {
	t.Parallel()
	self, other := chain.Address{1}, chain.Address{2}
	set, err := stake.NewSet([]stake.Validator{{Address: self, Stake: 1}, {Address: other, Stake: 9}})
	if err != nil {
		t.Fatal(err)
	}
	atStart := signer.Slot{Height: 10, Kind: signer.Precommit}

	for name, c := range map[string]struct {
		height uint64
		forger chain.Address
		signed bool
		want   uint64
	}{
		"decided without it":       {11, other, false, 0},
		"signed":                   {11, other, true, 1},
		"forged, with a late vote": {11, self, false, 1},
		"forged and signed":        {11, self, true, 1},
		"from before its start":    {10, self, true, 0},
	} {
		certificate := &chain.Certificate{Signers: []byte{0b10}, Signatures: make([]chain.Signature, 1)}
		if c.signed {
			certificate = &chain.Certificate{Signers: []byte{0b11}, Signatures: make([]chain.Signature, 2)}
		}
		block := &chain.Block{Header: chain.Header{Height: c.height, Forger: c.forger}}

		r := NewRecorder(Config{Metrics: metrics.New(), Self: self, SignedAtStart: atStart})
		r.recordCertificate(&replica.FinalBlock{Block: block, Certificate: certificate, Set: set})
		if got := r.SignedBlocks(); got != c.want {
			t.Errorf("%s: it counts %d blocks, want %d", name, got, c.want)
		}
	}
}
