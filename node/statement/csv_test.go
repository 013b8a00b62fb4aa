package statement_test

import (
	"encoding/csv"
	"errors"
	"io"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/statement"
	"github.com/posnet/posnet/pkg/program/terminal"
)

func csvOf(t rapid.TB, s *statement.Statement) string {
	t.Helper()
	var file strings.Builder
	if err := s.Write(&file, statement.CSV, nil); err != nil {
		t.Fatal(err)
	}
	return file.String()
}

func TestTheCSVHasARowForEachEntryBetweenTheTwoBalances(t *testing.T) {
	t.Parallel()
	sent := entry(api.EntrySent, -1_500_000)
	sent.Counterparty = &bob
	sent.Transaction = &chain.Hash{0xab}
	sent.Memo = `Müller, "rent"`
	unknown := entry("frozen", 0)
	unknown.MemoHex = []byte("\xff\x00")
	n := newNode()
	n.forge(time.Hour, sent, entry(api.EntryFee, -1000), unknown)
	n.forge(2 * day)

	got := csvOf(t, mustRead(t, n, statement.MonthOf(genesisTime)))
	short := strings.NewReplacer(alice.String(), "ALICE", bob.String(), "BOB", sent.Transaction.String(), "TX")
	want := "\ufeff" + strings.ReplaceAll(`time (UTC),kind,amount,balance,asset,counterparty,memo,account,height,transaction,id
2026-01-30 12:00:00,opening,,1000,POS,,,ALICE,,,
2026-01-30 13:00:00,sent,-1.5,998.5,POS,BOB,"Müller, ""rent""",ALICE,1,TX,1-0-0-c1571854
2026-01-30 13:00:00,fee,-0.001,998.499,POS,,,ALICE,1,,1-1-0-c1571854
2026-01-30 13:00:00,frozen,0,998.499,POS,,\xff\x00,ALICE,1,,1-2-0-c1571854
2026-01-31 23:59:59,closing,,998.499,POS,,,ALICE,,,
`, "\n", "\r\n")
	if short.Replace(got) != want {
		t.Errorf("got\n%s\nwant\n%s", short.Replace(got), want)
	}
}

func TestNoTextBecomesAFormulaUnderAnySeparator(t *testing.T) {
	t.Parallel()
	texts := rapid.StringOfN(rapid.RuneFrom([]rune("a;,|\t\n\r \"=+-@＝\x1b\u202e")), 0, 8, -1)
	rapid.Check(t, func(t *rapid.T) {
		s := &statement.Statement{Asset: texts.Draw(t, "asset")}
		for _, text := range append(rapid.SliceOfN(texts, 10, 10).Draw(t, "texts"), "a;=1+1;b", `a;"=1"`, "a\n=1") {
			s.Rows = append(s.Rows, statement.Row{ID: text, Kind: text, Memo: text})
		}
		file := strings.ReplaceAll(strings.TrimPrefix(csvOf(t, s), "\ufeff"), "\r\n", "\n")
		if terminal.Lines(file) != file {
			t.Fatalf("wrote %q", file)
		}

		for _, separator := range ",;|\t" {
			r := csv.NewReader(strings.NewReader(file))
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
		if got := statement.TextCell(memo); got != memo {
			t.Errorf("%q became %q", memo, got)
		}
	}
}

// smallDisk has room for so many bytes.
type smallDisk int

func (d *smallDisk) Write(p []byte) (int, error) {
	if len(p) > int(*d) {
		return 0, io.ErrShortWrite
	}
	*d -= smallDisk(len(p))
	return len(p), nil
}

func TestACSVThatIsCutOffIsAnError(t *testing.T) {
	t.Parallel()
	s := mustRead(t, daily(1), statement.Period{})
	for _, disk := range []smallDisk{0, 100} {
		if err := s.Write(&disk, statement.CSV, nil); !errors.Is(err, io.ErrShortWrite) {
			t.Errorf("got %v", err)
		}
	}
}
