package payroll

import (
	"strings"
	"testing"
)

func TestARowThatMayBeMisreadIsRefused(t *testing.T) {
	t.Parallel()
	const named = "name,to,amount\nAnn,@a,5\nBob,@a,6\n"
	for _, c := range []struct{ text, flags, want string }{
		{"id,to,amount\n1,@a,100\n2,@a,100\n3,,200", euros, "line 4: the row has no recipient"},
		{"@a,100,EUR\n@b,5,POS\n,100,EUR", eurIsEuro, "line 3: the row has no recipient"},
		{"@a,1\n@b,2\n,3\n@a,7", euros, "line 3: the row has no recipient"},
		{named + "Total EUR,@a,11", euros, "line 4: the row may be a total"},
		{named + "Total amount (€):,@a,11", euros, "line 4: the row may be a total"},
		{named + "Total,@a,11", euros + " --ignore-column name", "line 4: the row may be a total"},
		{"to,amount,note\n@a,1,500 EUR,", euros, `line 2: "1,500 EUR" is ambiguous`},
		{"to,amount,note\n@a,1,500 EUR", euros, `line 2: "1,500 EUR" is ambiguous`},
		{"to,amount,memo\n@a,12,50 net,", euros + " --column memo=3", `line 2: "12,50 net" is ambiguous`},
		{"Bob,,100\nEve,tbd,n/a\nAnn,@a,5", euros + " --column to=2 --column amount=3", "line 1 may be a payment"},
		{"Bob,0x12ab,100\n" + named, euros, "line 1 may be a payment"},
		{"to,amount\n@a,\"1.000,00\u00a0€\"", euros, "has a currency symbol"},
		{"to;amount\n@a;CHF 5", euros, "has a currency symbol"},
	} {
		file, err := Parse([]byte(withAddresses(c.text)), optionsOf(t, c.flags))
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%q: got %v, %v; want %q", c.text, file, err, c.want)
		}
	}
}

func TestAnAmbiguousRowThatMustStayPayableGetsANote(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		text, flags string
		rows        int
		note        string // "": no warning
	}{
		{",@a,5,POS\n,@a,6,POS\n,@a,11,POS,Total", "", 3, "warning: line 3: read as a payment"},
		{",@a,5,POS\n,@a,6,POS\n,@a,12,POS,Total", "", 3, ""},
		{"name,to,amount\nAnn,@a,5\nTotal Energies,@b,5", euros, 2, "warning: line 3: read as a payment"},
		{"name,to,amount\nAnn,@a,5\nTotal Energies,@b,6", euros, 2, ""},
		{"to,asset,amount,memo\n@a,POS,1,500 EUR,", "", 1, "warning: line 2: the amount ends at the comma"},
		{"to,amount,note\n@a,1,May,\n@a,1,2 days", euros, 2, ""},
		{"Eve,tbd,n/a\nAnn,@a,5", euros + " --column to=2 --column amount=3", 1, "warning: line 1: read as the header"},
		{"@a,1,EUR\n@a,2,EUR\n@b,4,POS\n@b,5,POS\n,3,EUR\n,9,POS", eurIsEuro, 4, ""},
	} {
		file, err := Parse([]byte(withAddresses(c.text)), optionsOf(t, c.flags))
		if err != nil {
			t.Errorf("%q: %v", c.text, err)
			continue
		}

		notes := strings.Join(file.Notes, "|")
		warns := strings.Contains(notes, "warning")
		if len(file.Rows) != c.rows || !strings.Contains(notes, c.note) || warns != (c.note != "") {
			t.Errorf("%q: got %d rows and %q; want %d and %q", c.text, len(file.Rows), notes, c.rows, c.note)
		}
	}
}
