package node

import (
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/internal/datadir"
	"github.com/posnet/posnet/pkg/telemetry"
)

func TestAnAccountShowsWhatItBonded(t *testing.T) {
	t.Parallel()
	s, addrs := idleNode(t)
	all, err := s.status.Chain().Validators(t.Context(), 0)
	if err != nil {
		t.Fatal(err)
	}
	want := map[chain.Address]uint64{addrs[0]: 0}
	for _, v := range all.Validators {
		want[v.Address] = 25 * chain.UnitsPerPOS
	}
	if len(want) != 1+benchValidators {
		t.Fatalf("%d accounts to ask for, want %d", len(want), 1+benchValidators)
	}
	for a, bonded := range want {
		got, err := s.status.Chain().Account(t.Context(), a, false)
		if err != nil || uint64(got.Stake.Bonded) != bonded || got.Address != a {
			t.Errorf("account %s is %+v, %v; want %d bonded", a, got, err, bonded)
		}
	}
}

func TestOnlyAPrivateNodeWithoutATokenFileCreatesOneAndKeepsIt(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "data")
	own := filepath.Join(dir, datadir.APITokensFile)
	start := func(private bool, tokenFile string) (ownText string, err error) {
		cfg := &Config{
			DataDir: dir, PrivateChain: private, API: APISettings{TokenFile: tokenFile},
			Log: telemetry.NewLogging(telemetry.LogOptions{Output: io.Discard}),
		}
		_, err = newLiveSettings(cfg)
		text, _ := os.ReadFile(own) // empty if there is none
		return string(text), err
	}

	if text, err := start(false, ""); text != "" || err != nil {
		t.Fatalf("an open node: %q, %v", text, err)
	}
	if text, err := start(true, filepath.Join(dir, "missing")); text != "" || err == nil {
		t.Fatalf("with a missing token file: %q, %v", text, err)
	}
	first, err := start(true, own)
	if len(first) != 65 || err != nil {
		t.Fatalf("the first start: %q, %v", first, err)
	}
	if text, err := start(true, ""); text != first || err != nil {
		t.Errorf("the second start: %q, %v, want %q", text, err, first)
	}
}
