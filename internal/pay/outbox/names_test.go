package outbox

import (
	"testing"

	"github.com/posnet/posnet/node/chain"
)

// The fixture has a payment "rent" with a ticket by default, and a payroll "wages" whose deal waits in a file. Never
// rewrite it: later releases must read it.
func TestStoredFilesAndPayrollsOpen(t *testing.T) {
	t.Parallel()
	box := &Box{"testdata/names"}
	all, err := box.Payrolls()
	if err != nil || len(all) != 1 || all[0].Name != "wages" || all[0].Rows != 2 {
		t.Fatalf("got %+v, %v; want the payroll of 2 rows", all, err)
	}
	wages := all[0]

	deal, err := box.FindTicket(wages.Genesis, wages.Account, "wages#1")
	if err != nil || deal == nil || len(deal.Files) != 1 || len(deal.Files[0].Tx().Payments()) != 2 {
		t.Errorf("got %+v, %v; want one file with 2 payments", deal, err)
	}
	holder, err := box.FindTicket(wages.Genesis, chain.Address{}, "rent")
	if err != nil || holder == nil || holder.From != wages.Account {
		t.Errorf("got %+v, %v; want a record that points to %s", holder, err, wages.Account)
	}
}
