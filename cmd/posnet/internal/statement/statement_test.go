package statement

import (
	"encoding/csv"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/posnet/posnet/node/terminal"
)

func TestNoMemoBecomesAFormulaUnderAnySeparator(t *testing.T) {
	t.Parallel()
	memos := rapid.StringOfN(rapid.RuneFrom([]rune("a;,|\t\n\r \"=+-@＝\x1b\u202e")), 0, 8, -1)
	rapid.Check(t, func(t *rapid.T) {
		s := &Statement{}
		for _, memo := range append(rapid.SliceOfN(memos, 20, 20).Draw(t, "memos"), "a;=1+1;b", `a;"=1"`, "a\n=1") {
			s.Lines = append(s.Lines, Line{Kind: "transfer", Memo: memo})
		}
		var file strings.Builder
		if err := s.WriteCSV(&file); err != nil || terminal.Lines(file.String()) != file.String() {
			t.Fatalf("wrote %q, %v", &file, err)
		}

		for _, separator := range ",;|\t" {
			r := csv.NewReader(strings.NewReader(file.String()))
			r.Comma, r.LazyQuotes, r.FieldsPerRecord = separator, true, -1
			rows, err := r.ReadAll()
			if err != nil {
				t.Fatal(err)
			}
			for _, row := range rows {
				for _, cell := range row {
					if strings.IndexAny(strings.TrimSpace(cell), "=+-@＝") == 0 {
						t.Fatalf("the separator %q gives the cell %q", separator, cell)
					}
				}
			}
		}
	})
}

func TestOrdinaryMemosStayAsTheyAre(t *testing.T) {
	t.Parallel()
	for _, memo := range []string{"", "order 7; thanks", `Müller, "rent" 100,-`, "a=b", "a@example.com", "2026-01"} {
		if got := asText(memo); got != memo {
			t.Errorf("%q became %q", memo, got)
		}
	}
}
