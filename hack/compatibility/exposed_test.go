package compatibility

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// smallModule has a stable package that exposes some types of two others.
var smallModule = map[string]string{
	"go.mod": "module github.com/posnet/posnet\n\ngo 1.26\n",
	"client/client.go": `package client

		import "github.com/posnet/posnet/node/ledger"

		type Failure = ledger.Failure
		type Client struct{ cache ledger.Cache }

		func (*Client) Accounts() map[string][]*ledger.Account { return nil }`,
	"node/ledger/ledger.go": `package ledger

		import "github.com/posnet/posnet/node/stake"

		type Account struct {
			Balance uint64
			State   State
		}
		type State int
		type Failure struct{ Reason string }
		type Cache struct{ Size int }

		const Frozen State = 1

		func (Account) Each(func(stake.Bond)) {}
		func Apply() {}`,
	"node/stake/stake.go": `package stake

		type Bond struct{ Shares uint64 }
		type Lottery struct{ Seed uint64 }`,
}

// readSmallModule reads the module with a name replaced in all its files.
func readSmallModule(t *testing.T, name, replacement string) goAPI {
	t.Helper()
	tree := Tree{Dir: t.TempDir()}
	for file, text := range smallModule {
		must(t, os.MkdirAll(filepath.Dir(tree.path(file)), 0o750))
		must(t, os.WriteFile(tree.path(file), []byte(strings.ReplaceAll(text, name, replacement)), 0o600))
	}
	api, err := readPackages(t.Context(), tree)
	must(t, err)
	return api
}

func TestOnlyWhatAStablePackageExposesMustKeepItsName(t *testing.T) {
	t.Parallel()
	released := readSmallModule(t, "", "")

	for name, want := range map[string]string{
		"Balance": "node/ledger: Account.Balance: removed",
		"Each":    "node/ledger: Account.Each: removed",
		"Frozen":  "node/ledger: Frozen: removed",
		"Reason":  "node/ledger: Failure.Reason: removed",
		"Shares":  "node/stake: Bond.Shares: removed",
		"Size":    "",
		"Apply":   "",
		"Seed":    "",
	} {
		differences, err := comparePackages(t.Context(), released, readSmallModule(t, name, "Renamed"))
		must(t, err)
		if got := strings.Join(differences, "\n"); got != want {
			t.Errorf("renaming %s gives %q, want %q", name, got, want)
		}
	}
}

func TestTheManualListsTheExposedTypes(t *testing.T) {
	t.Parallel()
	tree := workingTree(t)
	api, err := readPackages(t.Context(), tree)
	must(t, err)

	var want []string
	for _, dir := range slices.Sorted(maps.Keys(api.Exposed)) {
		names := slices.Sorted(slices.Values(api.Exposed[dir]))
		want = append(want, fmt.Sprintf("| `%s` | `%s` |", dir, strings.Join(names, "`, `")))
	}

	manual, err := os.ReadFile(tree.path("docs/upgrading.md"))
	must(t, err)
	_, section, _ := strings.Cut(string(manual), "### Exposed types")
	section, _, _ = strings.Cut(section, "\n#")
	if got := regexp.MustCompile("(?m)^\\| `.*").FindAllString(section, -1); !slices.Equal(got, want) {
		t.Errorf("the table of exposed types in docs/upgrading.md needs these rows:\n%s", strings.Join(want, "\n"))
	}
}
