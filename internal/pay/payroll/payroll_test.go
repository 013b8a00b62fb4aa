package payroll

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/pay/csvtext"
)

var sameRow = map[string]string{
	"commas":          "\na,b,1234.50,POS,May\n",
	"a header":        "\ufeffFrom;To;Amount;Asset;Memo\r\na;b;1.234,50;POS;May;;\r\n;;;\r\n",
	"tabs":            "\na\tb\t1 234,5\tPOS\tMay",
	"quotes":          "sep=,\na, b, \"1,234.50\",POS,\"May\"",
	"another order":   "memo;amount;to;from;asset\rMay;1234,5000;b;a;POS",
	"UTF-16":          "\xff\xfe" + strings.Join(strings.Split("\na\tb\t1234,5\tPOS\tMay", ""), "\x00") + "\x00",
	"Swiss thousands": "\na;b;1'234.50;POS;May",
}

func TestEveryWayOfSavingGivesTheSameRow(t *testing.T) {
	t.Parallel()
	want := []Row{{Line: 2, From: "a", To: "b", Amount: "1234.5", Asset: "POS", Memo: "May"}}
	for name, text := range sameRow {
		got, err := Parse([]byte(text), Options{})
		if err != nil || !slices.Equal(got.Rows, want) || len(got.Notes) > 0 {
			t.Errorf("%s: got %v, %v; want %v", name, got, err, want)
		}
	}
}

func TestAWrongFileIsRefusedByLine(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"to,amount,asset":                   "no payments",
		"a;b;1,234;POS\n\na;b;1.234;POS":    "line 3: the amount 1.234 is ambiguous",
		"a;b;100,000;POS":                   "line 1: the amount 100,000 is ambiguous",
		"a,b,12,50,POS":                     `line 1: "12,50" is ambiguous`,
		"to,asset,amount,memo\nb,POS,12,50": `line 2: "12,50" is ambiguous`,
		"a,b,1O,POS\na,b,1,POS":             `line 1: "1O" is not an amount`,
		"a;b;1,23E+11;POS":                  "not an amount",
		"a;b;-1;POS":                        "not an amount",
		"a;b;1.23,4;POS":                    "not an amount",
		"a,b,1":                             "line 1: expected the fields",
		"a,b,1,POS,x,y":                     "line 1: expected the fields",
		"a,b,1,POS,\"x\na,b,2,POS,y\"":      "line 1: a field contains a line break",
		"to,amount,asset,mmeo":              `"mmeo" is unknown`,
		"to,amount,amount,asset":            "repeated",
		"Compte|Piece|Debit\na|1|5,00":      "not with |",
		"to,amount":                         `no column "asset"`,
		strings.Repeat(",", 5000):           "line 1 has more than",
	} {
		rows, err := Parse([]byte(text), Options{})
		if rows != nil || err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.50q: got %v, %v; want %q", text, rows, err, want)
		}
	}
}

func FuzzParse(f *testing.F) {
	for _, text := range sameRow {
		f.Add([]byte(text))
	}
	for _, layout := range layouts {
		f.Add([]byte(withAddresses(layout.text)))
	}
	plain := regexp.MustCompile(`^\d+(\.\d*[1-9])?$`)

	f.Fuzz(func(t *testing.T, content []byte) {
		_, _ = PreviewOf(&csvtext.Text{CSV: string(content)}, Options{}) // it must not panic
		for _, flags := range []string{"", "--asset EURB.3.0 --asset EUR=EURB.3.0", "--column to=2 --column amount=1 --asset POS"} {
			file, err := Parse(content, optionsOf(t, flags))
			if err != nil {
				continue
			}
			if len(file.Rows) == 0 {
				t.Fatal("no rows, and no error")
			}
			last := 0
			for _, row := range file.Rows {
				if row.Line <= last || row.To == "" || row.Asset == "" || !plain.MatchString(row.Amount) {
					t.Fatalf("accepted %+v after line %d", row, last)
				}
				last = row.Line
			}
		}
	})
}
