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
		{text: "Supplier;Due;Item\nJürgen;tbd;Wallet" + below + ";x", want: "lines [3]. line 2: read as the header"},
		{text: "Supplier;Due\nJürgen;tbd" + below, want: "lines [3]. line 2: read as the header"},
		{text: "Supplier;Due\nJürgen;" + below, want: "lines [3]. line 2: not read as a payment"},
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

func TestAHeaderThatMayBeAPaymentNamesNoWithheldColumn(t *testing.T) {
	t.Parallel()
	options := optionsOf(t, euros)
	options.Audience, options.IsKeyFile, options.Meanings = audience.Form, inBook, []string{"to", Withheld, "amount"}
	file, err := Parse([]byte("Lieferant;IBAN;Offen\nJürgen;DE8937;tbd\nMill;DE1234;5"), options)
	require.NoError(t, err)

	if report := fmt.Sprint(file.ReportForDesk()); strings.Contains(report, "DE") || !strings.Contains(report, "2: withheld") {
		t.Errorf("the report is %s", report)
	}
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
