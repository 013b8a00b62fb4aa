package query_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/httpapitest"
)

// writeBook returns the path of a book that lacks the worker, and in which the mill's name is a formula.
func writeBook(t *testing.T, m *httpapitest.Market) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "book.csv")
	text := fmt.Sprintf("name,address\nAcme,%s\nThe bank,%s\n=Mill,%s\n", m.Acme.Address, m.Bank.Address, m.Mill.Address)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestStatementsAndHistoriesShowTheNamesOfABook(t *testing.T) {
	t.Parallel()
	b, m := newMarket(t)
	book := writeBook(t, m)

	var session strings.Builder
	for _, command := range []string{"statement Acme --asset EURB.3.0", "statement Acme --asset EURB.3.0 -o csv", "history Acme"} {
		output := b.query(append(strings.Fields(command), "--address-book", book)...)
		fmt.Fprintf(&session, "$ posnet query %s\n%s\n", command, strings.ReplaceAll(output, "\r", ""))
	}
	checkGolden(t, "address-book.txt", strings.TrimSuffix(session.String(), "\n"))

	for _, command := range []string{"statement", "history"} {
		clitest.Shows(t, b.query(command, "Acme", "-o", "json", "--address-book", book), fmt.Sprintf(`"%s": "The bank"`, m.Bank.Address))
	}
}

func TestABookOnlyAddsALastColumnToCSV(t *testing.T) {
	t.Parallel()
	b, m := newMarket(t)
	book := writeBook(t, m)

	args := []string{"statement", m.Acme.Address.String(), "-o", "csv"}
	named := b.query(append(args, "--address-book", book)...)
	clitest.Shows(t, named, ",name", ",The bank")

	withoutNames := strings.NewReplacer(",name", "", ",The bank", "", ",Acme", "", ",\r", "\r", ",\n", "\n").Replace(named)
	if want := b.query(args...); withoutNames != want {
		t.Errorf("without its last column, got\n%s\nwant\n%s", withoutNames, want)
	}
}
