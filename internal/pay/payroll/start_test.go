package payroll

import (
	"fmt"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/internal/pay/audience"
	"github.com/posnet/posnet/internal/pay/csvtext"
)

func TestNoLineAboveTheFirstPayeeIsDroppedUnseen(t *testing.T) {
	t.Parallel()
	const (
		doubtfulHeader = "error: line 2 is read as the header, but may be a payment"
		below          = "\nCarrier;980,50"
	)
	for _, c := range []struct {
		text             string
		first, confirmed int
		want             string
	}{
		{text: "Supplier;Due\nMill;1" + below, want: "lines [2 3]."},
		{text: "List of May, unpaid\n\nSupplier;Due\nMill;1" + below, want: "lines [4 5]."},
		{text: "List of May\nMill;1" + below, want: "lines [2 3]."},
		{text: "Mill;#N/A\nPayee;Amount" + below, want: "error: line 1 may be a payment"},
		{text: "Mill;Main account\nPayee;Amount" + below, want: "lines [3]."},
		{text: "Mill\nSupplier;Due" + below, first: 3, want: "lines [3]."},
		{text: "Mill;tbd\nSupplier;Due" + below, first: 3, want: "error: line 1 may be a payment"},
		{text: "Supplier;Due\nMill;#N/A" + below, want: `error: line 2: "#N/A" is not an amount`},
		{text: "Supplier;Due\nMill;" + below, want: "error: line 2: there is no amount"},
		{text: "Mill;-450,00\nSupplier;Due" + below, want: "error: line 1: "},

		// The book lacks Jürgen.
		{text: "payee;amount\nJürgen;" + below, want: "error: line 2: there is no amount"},
		{text: "Supplier;Amount\nJürgen;5" + below, want: "lines [2 3]."},
		{text: "Supplier;Due\nJürgen;5" + below, want: doubtfulHeader},
		{text: "Supplier;Due\nJürgen;5" + below, confirmed: 2, want: "lines [3]. line 2: read as the header"},
		{text: "Supplier;Due\nJürgen;(5,00 €)" + below, want: doubtfulHeader},
		{text: "Supplier;Due;Text\nJürgen;;Rent" + below + ";x", want: doubtfulHeader},
		{text: "List\nJürgen;#N/A" + below, want: doubtfulHeader + ` to "Jürgen", whom the address book lacks`},
		{text: "Supplier;Due;Item\nJürgen;tbd;Wallet" + below + ";x", want: doubtfulHeader},
		{text: "Supplier;Due\nJürgen;tbd" + below, want: doubtfulHeader},
		{text: "Supplier;Due\nJürgen;" + below, want: "error: line 2 may be a payment"},
		{text: "Supplier;Due\nJürgen;1O,00" + below, want: doubtfulHeader},
		{text: "Jürgen;offen;Y-1" + below + ";x", want: "error: line 1 is read as the header, but may be a payment"},
		{text: "Supplier;Due\nMill,10.00" + below, want: "error: line 2 may be a payment"},
		{text: "Mill,10.00" + below + below, want: "error: line 1 may be a payment"},
		{text: "Jürgen;-450,00\nSupplier;Due" + below, want: "error: line 1 may be a payment, but is above the header"},

		// The clerk corrects the form.
		{text: "Dues\nMember;2027" + below, want: doubtfulHeader},
		{text: "Dues\nMember;2027" + below, confirmed: 1, want: doubtfulHeader},
		{text: "Dues\nMember;2027" + below, confirmed: 2, want: "lines [3]."},
		{text: "Supplier;Due\nJürgen;5" + below, first: 2, want: "lines [2 3]."},
		{text: "Supplier;Due;Mill" + below + ";x", first: 2, want: "lines [2]."},
		{text: "Supplier;Due\nMill;tbd" + below, first: 3, want: doubtfulHeader},
		{text: "Supplier;Due\nMill;" + below, first: 3, want: "error: line 2 may be a payment"},
		{text: "Supplier;Due" + below, first: 9, want: "error: the payments cannot begin in line 9: choose one up to 2"},
		{text: "Supplier;Due\nJürgen;5", want: "error: no line up to line 2 has an address or a name"},
	} {
		options := optionsOf(t, euros)
		options.Audience, options.IsKeyFile, options.FirstLine, options.ConfirmedHeader = audience.Form, inBook, c.first, c.confirmed
		options.Meanings = []string{"to", "amount"}
		if strings.HasSuffix(c.text, ";x") {
			options.Meanings = append(options.Meanings, Withheld)
		}

		got := linesAndWarnings(Parse([]byte(c.text), options))
		if !strings.HasPrefix(got, c.want) || (strings.HasSuffix(c.want, ".") && got != c.want) {
			t.Errorf("%q from line %d: got %q, want %q", c.text, c.first, got, c.want)
		}
	}
}

func linesAndWarnings(file *File, err error) string {
	if err != nil {
		return "error: " + err.Error()
	}
	var lines []int
	for _, row := range file.Rows {
		lines = append(lines, row.Line)
	}
	text := fmt.Sprint("lines ", lines, ".")
	for _, warning := range file.Warnings() {
		text += " " + warning.Text
	}
	return text
}

func TestAPreviewHasEverySkippedLine(t *testing.T) {
	t.Parallel()
	const text = "Acme, May\n\nBy;Ann\nVendor;30;60;Due\nMill;1,50;0;1,50"
	preview, err := PreviewOf(&csvtext.Text{CSV: text}, Options{IsKeyFile: inBook})
	require.NoError(t, err)

	got := fmt.Sprint(preview.Skipped, preview.Header, preview.HeaderMayBePayment, preview.Lines)
	if want := "[{1 [Acme, May]} {3 [By Ann]}] 4 true [5]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestATerminalReadsANumberAsAHeadingBesideThatOfThePayee(t *testing.T) {
	t.Parallel()
	options := optionsOf(t, euros+" --column amount=2027")
	options.IsKeyFile = inBook
	if got := outcome(Parse([]byte("Payee;2026;2027\nMill;90;100"), options)); !strings.Contains(got, "[{2  Mill 100 ") {
		t.Errorf("got %s", got)
	}
}

func TestAHeaderThatMayBeAPaymentNamesNoWithheldColumn(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name, text string
		confirmed  int // 0 at a terminal
	}{
		{"below a header", "Lieferant;IBAN;Offen\nJürgen;SECRET8937;tbd\nMill;SECRET1234;5", 2},
		{"without a header", "Jürgen;SECRET8937;offen\nMill;SECRET1234;5", 1},
		{"in a warning", "Jürgen;SECRET status;offen\nMill;on hold;5\nCarrier;open;6", 1},
		{"by a command", withAddresses("Jürgen;SECRET;offen\n@a;on hold;5"), 0},
		{"by a command, beside a known word", withAddresses("Jürgen;SECRET;offen;Wallet\n@a;on hold;5;x"), 0},
	} {
		options := optionsOf(t, euros+" --column to=1 --column amount=3")
		options.ForDesk = true
		if c.confirmed > 0 {
			options = optionsOf(t, euros)
			options.Audience, options.IsKeyFile, options.ConfirmedHeader = audience.Form, inBook, c.confirmed
			options.Meanings = []string{"to", Withheld, "amount"}
		}
		file, err := Parse([]byte(c.text), options)
		require.NoError(t, err)

		report := fmt.Sprint(file.ReportForDesk())
		if strings.Contains(report, "SECRET") || !strings.Contains(report, afterWithheld) {
			t.Errorf("%s: the report is %s", c.name, report)
		}
	}
}

func TestUnknownHeadingsGetOneErrorWithTheFlagsThatReadThem(t *testing.T) {
	t.Parallel()
	for _, text := range []string{
		"Lieferant;Nr;Datum;Offen\nMill;R-1;10.12.2026;120,00\nCarrier;R-2;11.12.2026;5,00",
		"Lieferant;Nr;Offen\nJürgen;R-1;120,00\nJörg;R-2;5,00",
		"Offene Posten, Mai\nMandant;1001\n\nLieferant;Nr;Adresse 2;Offen\nMill;R-1;;120,00\nMill;R-2;;5",
	} {
		options := optionsOf(t, euros)
		options.IsKeyFile = inBook
		_, err := Parse([]byte(text), options)
		for _, want := range []string{`"Lieferant", "Nr"`, "--column to=", "--column amount=", "--column memo="} {
			if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "\n") {
				t.Errorf("%q: got %v, want one line with %s", text, err, want)
			}
		}

		file, err := Parse([]byte(text), optionsOf(t, euros+" --column to=Lieferant --column amount=Offen --column memo=Nr"))
		if err != nil || len(file.Rows) != 2 || file.Rows[1].Memo != "R-2" || file.Warnings() != nil {
			t.Errorf("%q with the flags: got %v, %v", text, file, err)
		}
	}
}

func TestAPreviewChoosesThePayeesColumnOnlyIfNoOtherHasAPayee(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"Nr;Lieferant;Offen\nR-1;Mill;5\nR-2;Jürgen;6": "[withheld to withheld]",
		"Werk;Lieferant;Offen\nCarrier;Mill;5":         "[  withheld]",
		"Werk;Payee;Offen\nCarrier;Mill;5":             "[withheld to withheld]",
	} {
		preview, err := PreviewOf(&csvtext.Text{CSV: text}, Options{IsKeyFile: inBook})
		require.NoError(t, err)

		var meanings []string
		for _, c := range preview.Columns {
			meanings = append(meanings, c.Meaning)
		}
		if got := fmt.Sprint(meanings); got != want {
			t.Errorf("%q: got %s, want %s", text, got, want)
		}
	}
}
