package payroll

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/pay/csvtext"
)

// expectWarning checks the error, or else the warnings with their rows in brackets. "" stands for a clean file.
func expectWarning(t *testing.T, text *csvtext.Text, flags, want string) {
	t.Helper()
	var got string
	if file, err := ParseText(text, optionsOf(t, cmp.Or(flags, euros))); err != nil {
		got = "error: " + err.Error()
	} else {
		for _, warning := range file.Warnings() {
			got += fmt.Sprintf("%s [%s] ", warning.Text, warning.Rows)
		}
	}
	if !strings.Contains(got, want) || (want == "" && got != "") {
		t.Errorf("%q: got %q, want %q", text.CSV, got, want)
	}
}

func TestRowsThatMayNotBeMeantAreMarkedAndCleanOnesAreNot(t *testing.T) {
	t.Parallel()
	const dollars = euros + " " + eurIsEuro + " --asset USD=USDB.4.0"
	for _, c := range []struct{ text, flags, want string }{
		{"to;amount\na;10\na;20\na;30\nb;4\nb;5\nb;9", "", "rows above [3, 6]"},
		{"to;amount\na;7\na;10\na;20\na;30", "", "rows above [4]"},
		{"to;amount\na;10\nb;20\nb;30", "", "rows above [3]"},
		{"to;amount;memo\na;10;R-1\na;10;Zwischensumme", "", "rows above [2]"},
		{"to;amount\na;30\na;10\na;20\nb;1", "", "rows below [1]"},
		{"to;amount;memo\na;10;R-1\na;10;R-2\nb;20;R-3", "", ""},
		{"to;amount;memo\na;10;R-1\na;20;R-2\na;30;R-3\nb;5;Hall 2\nb;5;Office", "", ""},
		{"to;amount;memo\na;1;R-1\nb;7;F-1\na;2;R-2\nb;5;F-2\na;3;Yhteensä\nb;12;Yhteensä", "", "rows above [5, 6]"},
		{"to;amount;memo\na;1\nb;7\na;8;Celkem", "", "rows above [3]"},
		{"to;amount;memo\na;10\na;10;R-1", "", "rows below [1]"},

		{"to;amount;Type\na;1;Invoice\nb;2;Credit note", "", "paid to the payee [2]"},
		{"to;amount;Art\na;1;Lieferantengutschrift", "", "paid to the payee [1]"},
		{"to;amount;Pièce\na;1;Facture\nb;2;Avoir", "", "paid to the payee [2]"},
		{"to;amount;memo\na;1;INV-1\nb;2;CN-2\nc;4;4711 Credit note\nd;8;Stornogebühr", "", "paid to the payee [2, 3]"},
		{"to;amount;Type\na;1;380\nb;2;381", "", "paid to the payee [2]"},
		{"to;amount\na;-450.00", "", "subtract a credit note"},
		{"to;amount;Terms;Status\na;1;Cash;Approved\nb;2;Credit;Approved", "", ""},
		{"to;amount;S/H\na;1;S\nb;2;H\nc;4;H", "", "paid to the payee [1]"},
		{"to;amount;memo\na;1;Nota di credito 4", "", "paid to the payee [1]"},
		{"to;amount;Type\na;1;Invoice\nb;2;Credit note", euros + " --ignore-column Type", ""},
		{"to;amount;Type;Method;memo\na;1;Refund;Credit transfer;17 less credit note 3\nb;2;Refund;Credit card", "", ""},

		{"to;amount;x\na;1\nb;2;HUF", "", `"HUF" in line 3 [2]`},
		{"to;Betrag(CZK)\na;1", euros + " --column amount=2", "names the currency CZK"},
		{"to;amount;asset\na;1;EUR\nb;2;HUF", eurIsEuro + " --asset HUF=EURB.3.0", "without conversion [2]"},
		{"to;amount;asset\na;1;USD\nb;2\nc;4;EUR", dollars, "unlike the one above [2]"},
		{"Platby v Kč\nto;amount\na;1", "", "names the currency Kč"},
		{"Amounts in HUF\nto;amount\na;1", "", "names the currency HUF"},
		{"ALL SUPPLIERS, in €\nto;amount;Invoice date\na;1;2027-01-02", "", ""},
		{"to;amount;asset\na;1;EUR\nb;2;USD\nc;4", dollars, "unlike the one above [3]"},
		{"to;amount;asset\na;1\nb;2;USD\nc;4", dollars, ""},

		{"to;amount\na;1\nb;0", "", ""},
		{"to;amount\na;1\n;0", "", ""},
	} {
		expectWarning(t, &csvtext.Text{CSV: c.text}, c.flags, c.want)
	}
}

func TestTheCurrencyOfACellMustFitItsAsset(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ shown, asset, want string }{
		{"5.00 HUF", "EURB.3.0", `shown in "HUF", but is paid in EURB.3.0 without conversion [1]`},
		{"5.00 Kč", "EURB.3.0", "without conversion"},
		{"$5.00", "EURB.3.0", "without conversion"},
		{"5.00 €", "POS", "without conversion"},
		{"5.00 €", "EURB.3.0", ""},
		{"5.00 Euro", "EURB.3.0", ""},
		{"$5.00", "USDB.3.0", ""},
		{"Fr. 5.00", "XCHF.3.0", ""},
		{"5.00 zł", "PLN.3.0", ""},
		{"5.00 POS", "POS", ""},
	} {
		text := &csvtext.Text{
			CSV: "to;amount\na;" + c.shown, Format: csvtext.Workbook, Numbers: map[csvtext.Cell]string{{Line: 2, Column: 2}: "5"},
		}
		expectWarning(t, text, "--asset "+c.asset, c.want)
	}
}

func TestADoubtAboutACellCountsByTheMeaningOfItsColumn(t *testing.T) {
	t.Parallel()
	const amount, asset, memo, unused = 2, 3, 4, 5
	in := func(column int) map[csvtext.Cell]bool { return map[csvtext.Cell]bool{{Line: 3, Column: column}: true} }
	merged := func(column int, shown string) csvtext.Doubts {
		return csvtext.Doubts{Merged: map[csvtext.Cell]string{{Line: 3, Column: column}: shown}}
	}

	for _, c := range []struct {
		doubts csvtext.Doubts
		want   string
	}{
		{csvtext.Doubts{PartlyStruck: in(amount)}, `error: line 3: text in the column "amount" is struck through`},
		{csvtext.Doubts{PartlyStruck: in(memo)}, "as if it were not [2]"},
		{csvtext.Doubts{StrikesByRule: true}, "a conditional format"},
		{csvtext.Doubts{Uncalculated: in(amount)}, "and save it [2]"},
		{csvtext.Doubts{Uncalculated: in(unused)}, ""},
		{merged(asset, "USD"), `error: line 3: "USD" in the column "asset" is merged`},
		{merged(asset, "EURB"), ""},
		{merged(memo, "May"), "only for its first row [2]"},
		{merged(unused, "on hold"), `"on hold" in line 3 [2]`},
	} {
		text := &csvtext.Text{CSV: "to;amount;asset;memo;x\na;1;;;\nb;120 100;;;", Format: csvtext.Workbook, Doubts: c.doubts}
		expectWarning(t, text, "", c.want)
	}
}

func TestAControlTotalMustMatchThePayments(t *testing.T) {
	t.Parallel()
	for flags, want := range map[string]string{
		"":                         "",
		"--control-total 3.900,50": "3,900.50",
		"--control-count 2":        "2 payments (no sum was stated)",
		"--control-total 3900.5 --control-count 2": "3,900.50 in 2 payments",
		"--control-total 3900.5 --control-count 3": "the control total is 3,900.50 in 3 payments, but the file has 3,900.50 in 2 payments",
		"--control-total 0":                        "the control total is 0.00, but the file has 3,900.50 in 2 payments",
	} {
		var got string
		if file, err := Parse([]byte("to;amount\na;3000\nb;900,50\nc;0\nTotal;3900,50"), optionsOf(t, euros+" "+flags)); err != nil {
			got, _, _ = strings.Cut(err.Error(), ":")
		} else {
			got = file.ControlTotal
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", flags, got, want)
		}
	}

	for _, text := range []string{"", "-2", "two", "2 EUR"} {
		var options Options
		if options.SetControlTotal(text) == nil || options.SetControlCount(text) == nil {
			t.Errorf("%q is accepted", text)
		}
	}
}

func TestUnusedColumnsWithFewValuesAreAddedUp(t *testing.T) {
	t.Parallel()
	for text, want := range map[string][]string{
		"to;amount;asset;Laji;No;Note\na;1000;POS;Lasku;1\nb;2900;POS;lasku;2\nc;450;POS;Hyvitys;3": {
			"Laji: Lasku, 2 rows, 3,900.00; Hyvitys, 1 row, 450.00",
		},
		"to;amount;asset;Done\na;1;POS\nb;2;EURB.3.0\nc;4;POS;x":                                    {"Done: (empty), 2 rows, 2.00 EURB.3.0 and 1.00 POS; x, 1 row, 4.00 POS"},
		"to;amount;asset;Name" + strings.ReplaceAll(" a b c d e f g h i j k", " ", "\nMill;1;POS;"): nil,
	} {
		file, err := Parse([]byte(text), Options{})
		if err != nil || !slices.Equal(file.Groups, want) {
			t.Errorf("%q: got %+v, %v; want %q", text, file, err, want)
		}
	}
}
