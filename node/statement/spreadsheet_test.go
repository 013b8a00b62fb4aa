package statement_test

import (
	"encoding/xml"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/statement"
)

var hostileMemos = []string{
	"=1+1", "+1+1", "-1+1", "@SUM(1;1)", " =1+1", "\u00a0=1+1", "＝1+1", "{=1+1}", "\ufeff=1+1",
	"\t=1+1", "\r=1+1", "a\n=1+1", "a\r\n=1+1", "a\u2028=1+1", "\x00=1+1", "\xff=1+1",
	"a,=1+1,b", "a;=1+1;b", "a|=1+1|b", "a\t=1+1\tb", "a; =1+1;b",
	`"=1+1"`, `",=1+1,"`, `";=1+1;"`, `a;"=1+1";b`, `a\",=1+1`, `=HYPERLINK("#A1";"invoice")`,
}

// cell is one of a flat OpenDocument spreadsheet.
type cell struct {
	Formula string `xml:"formula,attr"`
	Type    string `xml:"urn:oasis:names:tc:opendocument:xmlns:office:1.0 value-type,attr"`
	Value   string `xml:"value,attr"`
	Date    string `xml:"date-value,attr"`
	Text    string `xml:"p"`
	Repeats int    `xml:"number-columns-repeated,attr"`
}

// calc is LibreOffice Calc, with a profile of its own. Its tests are not parallel, because instances that run as root
// still write to one shared cache of extensions.
type calc struct {
	t            *testing.T
	program, dir string
}

func newCalc(t *testing.T) *calc {
	t.Helper()
	if testing.Short() {
		t.Skip("LibreOffice takes seconds to start")
	}
	program, err := exec.LookPath("localc")
	if err != nil {
		require.Missing(t, "this test needs LibreOffice Calc (on Debian: apt-get install libreoffice-calc)")
	}
	return &calc{t: t, program: program, dir: t.TempDir()}
}

// open imports CSV files, and returns the rows of each. options are those of the import filter, or "" for its defaults.
func (c *calc) open(options string, files ...string) [][][]cell {
	c.t.Helper()
	dir := c.t.TempDir()
	args := []string{"-env:UserInstallation=file://" + c.dir, "--headless", "--convert-to", "fods", "--outdir", dir}
	if options != "" {
		args = append(args, "--infilter=Text - txt - csv (StarCalc):"+options)
	}
	for i, text := range files {
		path := filepath.Join(dir, fmt.Sprintf("%d.csv", i))
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			c.t.Fatal(err)
		}
		args = append(args, path)
	}

	cmd := exec.CommandContext(c.t.Context(), c.program, args...)
	cmd.Env = append(os.Environ(), "LC_ALL=C.UTF-8") // numbers have a decimal point
	if out, err := cmd.CombinedOutput(); err != nil {
		c.t.Fatalf("%v: %s", err, out)
	}

	var sheets [][][]cell
	for i := range files {
		sheets = append(sheets, readSheet(c.t, filepath.Join(dir, fmt.Sprintf("%d.fods", i))))
	}
	return sheets
}

func readSheet(t *testing.T, path string) [][]cell {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	var document struct {
		Rows []struct {
			Cells []cell `xml:"table-cell"`
		} `xml:"body>spreadsheet>table>table-row"`
	}
	if err := xml.Unmarshal(text, &document); err != nil {
		t.Fatal(err)
	}

	rows := make([][]cell, len(document.Rows))
	for i, row := range document.Rows {
		for _, c := range row.Cells {
			rows[i] = append(rows[i], slices.Repeat([]cell{c}, max(c.Repeats, 1))...)
		}
	}
	return rows
}

func formulas(rows [][]cell) []cell {
	return slices.DeleteFunc(slices.Concat(rows...), func(c cell) bool { return c.Formula == "" })
}

// csvWithMemos is a statement with a payment of 1.5 POS for each memo.
func csvWithMemos(t *testing.T, memos ...string) string {
	t.Helper()
	n := newNode()
	for _, memo := range memos {
		sent := entry(api.EntrySent, -1_500_000)
		sent.Memo = memo
		n.forge(time.Hour, sent)
	}
	return csvOf(t, mustRead(t, n, statement.Period{}))
}

// importOptions select UTF-8, trim spaces, detect dates and evaluate formulas. separators are decimal codes.
func importOptions(separators string) string {
	return separators + ",34,76,1,,1033,false,true,false,false,true,0,true"
}

func TestLibreOfficeFindsNoFormulaInHostileMemos(t *testing.T) {
	c := newCalc(t)
	escaped := csvWithMemos(t, hostileMemos...)
	unescaped := strings.ReplaceAll(escaped, "'", "")

	for name, options := range map[string]string{
		"the defaults":                 "",
		"commas, semicolons, and tabs": importOptions("44/59/9"),
		"semicolons":                   importOptions("59"),
		"vertical bars and tabs":       importOptions("124/9"),
	} {
		sheets := c.open(options, escaped, unescaped)
		if found := formulas(sheets[0]); len(found) > 0 {
			t.Errorf("%s: these cells are formulas: %+v", name, found)
		}
		if rows := len(sheets[0]); rows != len(hostileMemos)+3 {
			t.Errorf("%s: %d memos give %d rows", name, len(hostileMemos), rows)
		}
		if len(formulas(sheets[1])) == 0 {
			t.Errorf("%s: there is no formula without the apostrophes either, so this test proves nothing", name)
		}
	}
}

func TestLibreOfficeReadsNumbersDatesAndText(t *testing.T) {
	const memo = `Müller, "rent"; 株`
	rows := newCalc(t).open(importOptions("44"), csvWithMemos(t, memo))[0]

	got := map[string]string{}
	for i, name := range rows[0] {
		c := rows[2][i]
		got[name.Text] = c.Type + " " + c.Value + c.Date
		if c.Type == "string" {
			got[name.Text] += c.Text
		}
	}
	for column, want := range map[string]string{
		"time (UTC)": "date 2026-01-30T13:00:00",
		"amount":     "float -1.5",
		"balance":    "float 998.5",
		"memo":       "string " + memo,
		"id":         "string 1-0-0-c1571854",
	} {
		if got[column] != want {
			t.Errorf("%s is %q, want %q", column, got[column], want)
		}
	}
}
