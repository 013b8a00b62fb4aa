package node

import (
	"bytes"
	"encoding/json"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/internal/datadir"
	"github.com/posnet/posnet/node/invitation"
)

func genesisWithAccounts(t *testing.T, n, balance uint64) *chain.Genesis {
	t.Helper()
	g, _, _, err := invitation.ReadGenesis("invitation/testdata/trade.yaml")
	if err != nil {
		t.Fatal(err)
	}
	for i := range n {
		g.Accounts = append(g.Accounts, chain.GenesisAccount{Address: chain.Address(chain.Sum(chain.Uint64(i))), Balance: balance})
	}
	g.Sort()
	return g
}

// withGenesisFile configures an empty data directory and a compact genesis file, in which trillions are written as 1e12.
func withGenesisFile(t *testing.T, g *chain.Genesis) *Config {
	t.Helper()
	c := &Config{DataDir: t.TempDir(), Genesis: filepath.Join(t.TempDir(), "genesis.json")}
	file, _ := json.Marshal(g)
	if err := os.WriteFile(c.Genesis, bytes.ReplaceAll(file, []byte(":1000000000000}"), []byte(":1e12}")), 0o600); err != nil {
		t.Fatal(err)
	}
	return c
}

func TestANodeStartsAgainWithALargeCompactGenesis(t *testing.T) {
	t.Parallel()
	want := genesisWithAccounts(t, 5000, 10_000_000)
	c := withGenesisFile(t, want)
	for start := range 2 {
		if got, err := loadGenesis(t.Context(), c, slog.New(slog.DiscardHandler)); err != nil || got.Hash() != want.Hash() {
			t.Fatalf("start %d: %v", start+1, err)
		}
	}
}

func TestAGenesisThatIsRefusedAtTheFirstStartOpensWhereAReleaseHasStoredIt(t *testing.T) {
	t.Parallel()
	inSeconds := genesisWithAccounts(t, 0, 0)
	inSeconds.Time = 1_767_603_600

	for says, g := range map[string]*chain.Genesis{
		"in seconds":          inSeconds,
		"list fewer accounts": genesisWithAccounts(t, 5400, 1e12),
	} {
		c := withGenesisFile(t, g)
		stored := filepath.Join(c.DataDir, datadir.GenesisFile)
		_, err := loadGenesis(t.Context(), c, slog.New(slog.DiscardHandler))
		if err == nil || !strings.Contains(err.Error(), says) || datadir.Has(c.DataDir, datadir.GenesisFile) {
			t.Errorf("the first start: %v, want %q and no copy", err, says)
		}

		byRelease, _ := json.MarshalIndent(g, "", "  ")
		if err := os.WriteFile(stored, byRelease, 0o600); err != nil {
			t.Fatal(err)
		}
		if got, _, err := c.FindGenesis(); err != nil || got.Hash() != g.Hash() {
			t.Errorf("%s, stored by a release: %v", says, err)
		}
	}

	joining := withGenesisFile(t, inSeconds)
	joining.Peers = []string{"seed.example:8050"}
	if got, warnings, err := joining.FindGenesis(); err != nil || got.Hash() != inSeconds.Hash() || len(warnings) != 1 {
		t.Errorf("joining a chain whose time is in seconds: %q, %v", warnings, err)
	}
}
