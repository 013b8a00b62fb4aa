package chain

import (
	"bytes"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"testing"
)

func genesisWithAccounts(n uint64) *Genesis {
	g := sampleGenesis()
	for i := range n {
		g.Accounts = append(g.Accounts, GenesisAccount{Address: Address(Sum(Uint64(i))), Balance: 10_000_000})
	}
	g.Sort()
	return g
}

func TestALargeGenesisIsReadInEveryFormThatWasEverWritten(t *testing.T) {
	t.Parallel()
	g := genesisWithAccounts(5000)
	written, _ := g.MarshalFile()
	if len(written) > MaxGenesisBytes {
		t.Errorf("the file has %d bytes, want at most %d", len(written), MaxGenesisBytes)
	}
	quoted := QuoteAmounts(written, 0)
	if !bytes.Contains(quoted, []byte(`"10000000"`)) {
		t.Error("amounts are not quoted")
	}

	byRelease, _ := json.MarshalIndent(g, "", "  ")
	for name, file := range map[string][]byte{"written": written, "quoted": quoted, "indented": byRelease} {
		if got, err := ParseGenesis(file); err != nil || got.Hash() != g.Hash() {
			t.Errorf("%s: %v", name, err)
		}
	}

	if _, err := ParseGenesis(append(written, bytes.Repeat([]byte(" "), MaxGenesisFileBytes)...)); !errors.Is(err, ErrTooLarge) {
		t.Errorf("with unlimited white space: %v", err)
	}
}

func TestTheOrderOfAGenesisFileDoesNotChangeItsHash(t *testing.T) {
	t.Parallel()
	g := genesisWithAccounts(20)
	want := g.Hash()
	slices.Reverse(g.Accounts)
	slices.Reverse(g.Validators)
	slices.Reverse(g.Bonds)

	file, _ := g.MarshalFile()
	if got, err := ParseGenesis(file); err != nil || got.Hash() != want {
		t.Errorf("reversed: %v", err)
	}
	if g.Check() == nil {
		t.Error("a genesis that is not sorted, and so has another hash, passes the check")
	}

	g.Accounts = slices.Insert(g.Accounts, 7, g.Accounts[0])
	file, _ = g.MarshalFile()
	if _, err := ParseGenesis(file); err == nil || !strings.Contains(err.Error(), "accounts[7]") {
		t.Errorf("with an account twice: %v, want its place in the file", err)
	}
}

func TestAmbiguousNumbersOfAGenesisKeepTheirValueAndAreDoubted(t *testing.T) {
	t.Parallel()
	g := sampleGenesis()
	g.Time = 1_767_603_600
	g.Accounts[0].Balance = 123
	file, _ := g.MarshalFile()
	file = bytes.Replace(file, []byte(`"balance": 123`), []byte(`"balance": 123.000`), 1)

	got, doubts, err := ReadGenesis(file)
	if err != nil || got.Hash() != g.Hash() {
		t.Fatalf("the genesis has changed: %v", err)
	}
	if len(doubts) != 2 || !strings.Contains(doubts[0], "123000 or 123") || !strings.Contains(doubts[1], "write 1767603600000") {
		t.Errorf("doubts: %q", doubts)
	}
}
