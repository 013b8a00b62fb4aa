package payroll

import (
	"reflect"
	"testing"
)

func TestTheLinesAboutUnusedColumnsAreDividedForATable(t *testing.T) {
	t.Parallel()
	const assumption = `assuming that rows with "a: b" in the column "Status" are unpaid and may be paid now`
	got := SummaryOf([]string{
		assumption,
		"IBAN, Salary: withheld by the author",
		"Note: see: page 2, 3 rows; thanks",
		"Status: Open, 1,200 rows, 8,000.00 EURB.8.1 and 2.00 POS; held; ill, 2 days, 1 row, 1.00 POS",
	})

	want := Summary{Assumption: assumption, Columns: []ColumnSummary{
		{Names: "IBAN, Salary", Text: "withheld by the author"},
		{Names: "Note", Text: "see: page 2, 3 rows; thanks"},
		{Names: "Status", Sums: []ValueSum{{"Open", "1,200", "8,000.00 EURB.8.1 and 2.00 POS"}, {"held; ill, 2 days", "1", "1.00 POS"}}},
	}}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
