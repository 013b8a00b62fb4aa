package payroll

import (
	"fmt"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/pay/audience"
	"github.com/posnet/posnet/internal/pay/csvtext"
)

// outcome has the rows and notes of a file, or its error.
func outcome(file *File, err error) string {
	if err != nil {
		return "error: " + err.Error()
	}
	return fmt.Sprint(file.Rows, file.Notes)
}

func TestAnAmountInAWorkbookIsPaidOnlyAsItIsShown(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ shown, stored, want string }{
		{"2,450.50 €", "2450.5", "Mill 2450.5 "},
		{"2,450", "2450", "Mill 2450 "},
		{"1.234", "1.234", "Mill 1.234 "},
		{"0.50", "0.5", "Mill 0.5 "},
		{"- €", "0", "skipped line 3: the amount is 0"},
		{"1.234", "", "line 3: the amount 1.234 is ambiguous"},
		{"10.13", "10.126", `line 3: the amount is shown as "10.13", but its cell holds 10.126`},
		{"2027-01-31", "46418", "is shown as"},
		{"100%", "1", "is shown as"},
		{"(5.00)", "-5", "is negative"},
		{"-5.00", "5", "is shown as"},
		{"(5.00)", "5", "is shown as"},
		{"5.-", "5", "Mill 5 "},
		{"$5.00", "5", `formatted as "$", and one above as "€"`},
	} {
		text := &csvtext.Text{
			CSV: "payee;amount;\nBank;1.00 €;a note\nMill;" + c.shown + ";\n", Format: csvtext.Workbook,
			Numbers: map[csvtext.Cell]string{{Line: 2, Column: 2}: "1"},
		}
		if c.stored != "" {
			text.Numbers[csvtext.Cell{Line: 3, Column: 2}] = c.stored
		}
		if got := outcome(ParseText(text, optionsOf(t, euros))); !strings.Contains(got, c.want) {
			t.Errorf("%q for %q: got %s, want %q", c.shown, c.stored, got, c.want)
		}
	}
}

func TestDatesAndHoldsGetAWarning(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ text, flags, want string }{
		{"to;amount;Execution date\na;1;19.07.2027\nb;1;", "", `"19.07.2027" in line 2`},
		{"to;amount;x\na;1;2027-07-19 10:00\nb;1;7/19/27\nc;1;19 Jul 2027\nd;1;Monday, July 19, 2027", "", "in lines 2 to 5"},
		{"to;amount;Status\na;1;open\nb;1;On hold", "", `"On hold" in line 3`},
		{"to;amount;Payment block\na;1;\nb;1;X", "", `"X" in line 3`},
		{"to;amount;Fällig\na;1;19.07.2027", "", `the column "Fällig" is not used`},
		{"to;amount;Status;id;Name\na;1;;2027-0117;Müller Holding", "", ""},
		{"to;amount;Due\na;1;19.07.2027", " --ignore-column Due", ""},
	} {
		file, err := Parse([]byte(c.text), optionsOf(t, euros+c.flags))
		_, warning, _ := strings.Cut(outcome(file, err), "warning: ")
		if err != nil || !strings.Contains(warning, c.want) || c.want == "" && warning != "" {
			t.Errorf("%q: got %s, want the warning %q", c.text, outcome(file, err), c.want)
		}
	}
}

func TestAPreviewLeavesDoubtfulColumnsToThePerson(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"Payee;Amount;Net;Currency;Due\nMill;2;1;EUR;x\nBank;2;1;eur;x\nBank;2;1;POS;x": "to,amount,,asset,withheld [2 3 4] [EUR]",
		"Acme, May\n\nLieferant;Nr;Zahlbetrag\nMill;R1;2,50":                            "to,withheld,withheld [4] []",
		"Payee;Wallet;Amount;mmeo\nMill;@a;1;x":                                         ",,amount, [2] []",
		"to;amount;x\na;1\na;1\na;1\na;1;USD":                                           "to,amount, [2 3 4] []",
		",@a,1,POS":                                                                     "from,to,amount,asset,memo [1] []",
		"Mill;5":                                                                        "to,withheld [1] []",
	} {
		preview, err := PreviewOf(&csvtext.Text{CSV: withAddresses(text)}, Options{IsKeyFile: inBook})
		if err != nil {
			t.Fatalf("%q: %v", text, err)
		}
		var meanings []string
		for _, c := range preview.Columns {
			meanings = append(meanings, c.Meaning)
		}
		if got := fmt.Sprint(strings.Join(meanings, ","), " ", preview.Lines, preview.Currencies); got != want {
			t.Errorf("%q: got %s, want %s", text, got, want)
		}
	}
}

func TestARowWithAnAmountIsNotTakenForTheHeader(t *testing.T) {
	t.Parallel()
	for _, amount := range []string{
		"-450.00", "+450", "−450,00", "(450.00)", "450.00-", "1.200", "1.200,-", "1.200,– €", "-€450.00", "EUR -450", "(€ 450)",
		"[450.00]", "<450>",
	} {
		for text, want := range map[string]string{
			"Lieferant;Nr;Zahlbetrag\nMill;CN-7;" + amount + "\nMill;R1;2,50": "[2 3]",
			"Mill;CN-7;" + amount + "\nMill;R1;2,50":                          "[1 2]",
			"Mill;Memo;" + amount + "\n@a;R1;2,50":                            "[1 2]",
		} {
			preview, err := PreviewOf(&csvtext.Text{CSV: withAddresses(text)}, Options{IsKeyFile: inBook})
			if err != nil {
				t.Fatalf("%q: %v", text, err)
			}
			if got := fmt.Sprint(preview.Lines); got != want {
				t.Errorf("%q: the rows are in the lines %s, want %s", text, got, want)
			}
		}
	}
}

func TestARowWithAnUnreadableAmountDoesNotReplaceTheHeader(t *testing.T) {
	t.Parallel()
	const header, row = "Lieferant;Nr;Zahlbetrag;Konto\n", "Mill;R1;2,50;DE77770002"
	for text, want := range map[string]string{
		header + "Mill;CN-7;450,00 CR;Bank\n" + row:                       "[2 3]",
		header + "Mill;CN-7;;DE77770001\nMill;R0;TBD;DE77770001\n" + row:  "[2 3 4]",
		"Wer;Was;Wie viel;Wohin\nLieferant;Nr;Betrag 2027;Konto\n" + row:  "[3]",
		"Liste;;;Seite A\nLieferant;Nr;Offen am 31.12.2026;Konto\n" + row: "[3]",
	} {
		preview, err := PreviewOf(&csvtext.Text{CSV: text}, Options{IsKeyFile: inBook})
		if err != nil {
			t.Fatalf("%q: %v", text, err)
		}
		if got := fmt.Sprint(preview.Lines); got != want {
			t.Errorf("%q: the rows are in the lines %s, want %s", text, got, want)
		}
	}
}

func TestAHeaderMayHaveHeadingsWithNumbers(t *testing.T) {
	t.Parallel()
	for top, want := range map[string]string{
		"Payee;Net;(1)":                    "[2 3]",
		"Payee;Net;EUR 2027":               "[2 3]",
		"Payee;Net;+30":                    "[2 3]",
		"Lieferant;Zahlbetrag;90+":         "[2 3]",
		"Lieferant;Zahlbetrag;1.":          "[2 3]",
		"Lieferant;Zahlbetrag;31.12.":      "[2 3]",
		"Lieferant;Zahlbetrag;Pos. 1":      "[2 3]",
		"Lieferant;Zahlbetrag;(2027)":      "[2 3]",
		"Lieferant;Zahlbetrag;+30":         "[2 3]",
		"Lieferant;Zahlbetrag;Konto, 1200": "[2 3]",

		"Acme;Liste;Mai\nLieferant;Zahlbetrag;31.12.2026":   "[3 4]",
		"Acme;Liste;Mai\nLieferant;Zahlbetrag;Skonto 2,50%": "[3 4]",

		"Acme;Liste;vom;Mai\nSaldo;-450,00\nLieferant;Zahlbetrag;Text": "[4 5]",
	} {
		preview, err := PreviewOf(&csvtext.Text{CSV: top + "\nMill;10,50;a\nCarrier;20,25;b"}, Options{IsKeyFile: inBook})
		if err != nil {
			t.Fatalf("%q: %v", top, err)
		}
		if got := fmt.Sprint(preview.Lines); got != want {
			t.Errorf("%q: the rows are in the lines %s, want %s", top, got, want)
		}
	}
}

func TestAHeaderOfAgeBracketsMayBeAboveWholeAmounts(t *testing.T) {
	t.Parallel()
	const text = "Lieferant;Zahlbetrag;<30;>30;> 60\nMill;1200;600;600;0\nCarrier;1400;1400;0;0"
	preview, err := PreviewOf(&csvtext.Text{CSV: text}, Options{IsKeyFile: inBook})
	if err != nil {
		t.Fatal(err)
	}
	if got := fmt.Sprint(preview.Lines); got != "[2 3]" {
		t.Errorf("the rows are in the lines %s, want [2 3]", got)
	}
}

func TestTheChosenMeaningsDecideAndSilenceNoWarning(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ text, meanings, want string }{
		{"Acme, May\nLieferant;Netto;Brutto\nMill;2;2,38", "to,unused,amount", "[{3  Mill 2.38 EURB.3.0 }]"},
		{"Mill;5", "to,amount", "[{1  Mill 5 EURB.3.0 }]"},
		{"to;amount;memo\nMill;5;private", "to,amount,unused", "[{2  Mill 5 EURB.3.0 }]"},
		{"to;amount;Ccy\nMill;5;EUR", "to,amount,asset", "[{2  Mill 5 EURB.3.0 }]"},
		{"to;amount;Ccy\nMill;5;USD", "to,amount,asset", `error: line 2: the asset "USD" is not EURB.3.0`},
		{"to;amount;Ccy\nMill;5;USD", "to,amount,unused", `warning: the column "Ccy" is not used`},
		{"to;amount;Due\nMill;5;1.1.2030", "to,amount,unused", `warning: the column "Due" is not used`},
		{"to,amount,memo\nMill,12,50", "to,amount,memo", "warning: line 2: the amount ends at the comma"},
		{"Mil;1O\nCarrier;5", "to,amount", "error: line 1 is read as the header, but may be a payment"},
		{"to;amount;x\nMill;5;6", "to,amount,", `error: choose what the column "x" means`},
		{"to;amount;x\nMill;5;6", "to,amount,amount", "have the same meaning"},
		{"to;amount\nMill;5", "to,unused", "one as the amount"},
		{"to;amount\nMill;5", "to", "not those of the file"},
	} {
		options := optionsOf(t, euros)
		options.Audience, options.Meanings, options.IsKeyFile = audience.Form, strings.Split(c.meanings, ","), inBook
		if got := outcome(Parse([]byte(c.text), options)); !strings.Contains(got, c.want) {
			t.Errorf("%q as %s: got %s, want %q", c.text, c.meanings, got, c.want)
		}
	}
}

func inBook(name string) bool { return name == "Mill" || name == "Carrier" }
