package payroll

import (
	"slices"
	"strings"
	"testing"
)

func TestADeskIsToldOfEveryUnusedColumn(t *testing.T) {
	t.Parallel()
	const header = "Bill;Status;Remark;Payment date"
	_, file := markedAtDesk(t, []byte("to;amount;"+header+"\na;7;B-1;Open;;2026-11-29\n\nc;2;B-3;Open;;2026-11-30"), header)

	want := []string{
		`assuming that rows with "2026-11-29" in the column "Payment date" are unpaid and may be paid now`,
		"Bill, Payment date: only the author has seen the value of each row",
		"Remark: (empty)",
		"Status: Open",
	}
	if got := file.ReportOfCommand(); !slices.Equal(got.Groups, want) || got.UnusedByRow != nil || got.Warnings() != nil {
		t.Errorf("a command reports %+v, want only the groups %q", got, want)
	}

	want = []string{"Bill: B-1 · Payment date: 2026-11-29", "Bill: B-3 · Payment date: 2026-11-30"}
	if got := file.ReportOfUpload().UnusedByRow; !slices.Equal(got, want) {
		t.Errorf("an upload has the rows %q, want %q", got, want)
	}
}

func TestARowCountsTheValuesThatDoNotFit(t *testing.T) {
	t.Parallel()
	columns := []*column{
		{name: "Terms", cells: []cell{{value: strings.Repeat("long ", 20)}}},
		{name: "Note", cells: []cell{{value: "by\ncheck"}}},
	}
	const want = `Note: by\ncheck · (no room for 1 more value: ask for the file)`
	if got := showRow(columns, 0, 50); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
