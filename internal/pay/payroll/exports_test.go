package payroll

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/xuri/excelize/v2"

	"github.com/posnet/posnet/internal/pay/audience"
)

var today = time.Date(2027, time.January, 2, 12, 0, 0, 0, time.UTC)

// export is a program's layout, after the columns of the payee and the amount. In its row, a|b alternates, and =
// marks the status.
type export struct{ name, header, row, dates, paid, held string }

var exports = []export{
	{"Odoo", "Invoice/Bill Date;Due Date;Amount Due Signed;Payment Status;Status",
		"BILLED;DUE;OPEN;=Not Paid;Posted", time.DateOnly, "Paid", "Blocked"},
	{"QuickBooks", "Date;Due date;Past due;Open balance;Status",
		"BILLED;DUE;21|0;OPEN;=Overdue|Open|Due soon", "01/02/2006", "Paid", "On hold"},
	{"Sage", "Type;Date;Due Date;Outstanding;Disputed;Paid", "PI;BILLED;DUE;OPEN;N;=N", "02/01/2006", "Y", "On hold"},
	{"Xero", "InvoiceDate;DueDate;InvoiceAmountPaid;InvoiceAmountDue;Status",
		"BILLED;DUE;0.0000;OPEN;=Awaiting Payment", "2 Jan 2006", "Paid", "Awaiting Approval"},
	{"ERPNext", "Posting Date;Due Date;Paid Amount;Outstanding Amount;Hold Invoice;Status",
		"BILLED;DUE;0.0;OPEN;0;=Unpaid|Overdue", "02-01-2006", "Paid", "On Hold"},
	{"Zoho", "Bill Date;Due Date;Source of Supply;Balance;Bill Status",
		"BILLED;DUE;TN|KA|TN;OPEN;=Open|Overdue", "January 2, 2006", "Paid", "Draft"},
	{"Revolut", "Recipient type;State or province;Note", "Company;Bavaria|Hesse|Bavaria;=", "", "Paid", "On hold"},
	{"Wise", "sourceCurrency;targetCurrency;amountCurrency;Note", "EUR;EUR;target|source;=", "", "Paid", "On hold"},
	{"spending", "Date;Expense type;Approved by;Note", "DUE;Rent|Fuel;Ann|Ben;=", "02-Jan-06", "Paid", "On hold"},
	{"German", "Belegdatum;Fällig am;Offener Betrag;Zahlsperre;Status",
		"BILLED;DUE;OPEN;Nein;=Offen|Überfällig", "02.01.06", "Bezahlt", "Gesperrt"},
	{"French", "Date;Échéance;Reste à payer;Statut", "BILLED;DUE;OPEN;=Non payée|En retard", "2/1/2006", "Payée", "Bloquée"},
	{"Spanish", "Fecha;Vencimiento;Importe pendiente;Estado",
		"BILLED;DUE;OPEN;=Pendiente|Vencida", "2/1/06", "Pagada", "Bloqueada"},
	{"Italian", "Data;Scadenza;Residuo;Stato", "BILLED;DUE;OPEN;=Da pagare|Scaduta", "2/1/2006", "Pagata", "Sospesa"},
	{"Dutch", "Factuurdatum;Vervaldatum;Openstaand;Status",
		"BILLED;DUE;OPEN;=Open|Vervallen", "2-1-2006", "Betaald", "On hold"},
}

// bill returns the fields of a row with a fault, which may be none.
func (e export) bill(i int, fault string) []any {
	amount := []float64{2450.25, 980.5, 1310.75, 77.1, 26412.5}[i]
	values := map[string]any{
		"BILLED": today.AddDate(0, 0, -30+4*i), "DUE": today.AddDate(0, 0, []int{8, -10, 30, 60, 0}[i]), "OPEN": amount,
	}
	switch fault {
	case "DUE":
		values[fault] = today.AddDate(0, 8, 0)
	case "OPEN":
		values[fault] = 120.5
	}

	fields := []any{fmt.Sprintf("payee%c.pem", 'a'+i), amount}
	for field := range strings.SplitSeq(e.row, ";") {
		choices := strings.Split(strings.TrimPrefix(field, "="), "|")
		switch {
		case values[field] != nil:
			fields = append(fields, values[field])
		case field[0] == '=' && (fault == e.paid || fault == e.held):
			fields = append(fields, fault)
		default:
			fields = append(fields, choices[i%len(choices)])
		}
	}
	return fields
}

// files returns the export in each format, with a row for each fault.
func (e export) files(t *testing.T, faults []string) map[string][]byte {
	t.Helper()
	lines := []string{"Payee;Amount;" + e.header}
	header, book := strings.Split(lines[0], ";"), excelize.NewFile()
	if err := book.SetSheetRow("Sheet1", "A1", &header); err != nil {
		t.Fatal(err)
	}
	for i, fault := range faults {
		fields := e.bill(i, fault)
		if err := book.SetSheetRow("Sheet1", "A"+strconv.Itoa(i+2), &fields); err != nil {
			t.Fatal(err)
		}
		var written []string
		for _, field := range fields {
			if day, ok := field.(time.Time); ok {
				field = day.Format(e.dates)
			}
			written = append(written, fmt.Sprint(field))
		}
		lines = append(lines, strings.Join(written, ";"))
	}
	saved, err := book.WriteToBuffer()
	if err != nil {
		t.Fatal(err)
	}
	return map[string][]byte{"csv": []byte(strings.Join(lines, "\n")), "xlsx": saved.Bytes()}
}

// markedAtDesk reads a file of which only the first two columns are used, and returns the rows of each warning.
func markedAtDesk(t *testing.T, content []byte, unusedHeader string) (marked []int, file *File) {
	t.Helper()
	options := optionsOf(t, euros)
	options.Audience = audience.Form
	options.Meanings = strings.Fields("to amount" + strings.Repeat(" unused", strings.Count(unusedHeader, ";")+1))
	file, err := Parse(content, options)
	if err != nil {
		t.Fatal(err)
	}
	file.checkBalances(slices.Repeat([]int{2}, len(file.Rows)))
	for _, warning := range file.Warnings() {
		if warning.Rows == "" {
			t.Errorf("no row is marked: %s", warning.Text)
		}
		marked = append(marked, warning.Rows.Numbers(len(file.Rows))...)
	}
	return marked, file
}

func TestExactlyTheWrongRowsOfAnExportAreMarked(t *testing.T) {
	t.Parallel()
	for _, e := range exports {
		variants := [][]string{{e.paid, e.paid, e.paid}}
		for _, fault := range []string{"", e.paid, e.held, "DUE", "OPEN"} {
			if fault == e.paid || fault == e.held || strings.Contains(e.row, fault) {
				variants = append(variants, []string{fault}, []string{"", fault}, []string{"", "", fault, "", ""})
			}
		}
		for _, faults := range variants {
			var want []int
			for i, fault := range faults {
				if fault != "" {
					want = append(want, i+1)
				}
			}
			for format, content := range e.files(t, faults) {
				if got, file := markedAtDesk(t, content, e.header); !slices.Equal(got, want) || file.Assumption != "" {
					t.Errorf("%s as %s with %q: got the rows %v and the assumption %q, want only %v",
						e.name, format, faults, got, file.Assumption, want)
				}
			}
		}
	}
}

func TestAValueCountsByItsHeadingAndTheOtherRows(t *testing.T) {
	t.Parallel()
	// The rows pay 700, 200 and 400. An exclamation mark stands for an assumption.
	for _, c := range []struct{ header, values, want string }{
		{"Open balance", "1000|200|400", "[]"},
		{"Open balance", "700|200|€150.00", "[3]"},
		{"Open balance", "700|0|400", "[2]"},
		{"Open balance", "700|199.9951|400", "[]"},
		{"Open balance", "700|199.99|400", "[2]"},
		{"Outstanding", "300", "[1]"},
		{"Due date;Outstanding", "2027-01-01;300", "[1]"},
		{"Open balance", "400|200", "[1]"},
		{"Outstanding", "700|50|100", "[2 3]"},
		{"Outstanding", "700|0", "[2]"},
		{"Clearing number;Lieferstatus;Montant payé", "8327;erledigt;50|6000;offen;0|8327;erledigt;0", "[]"},
		{"Zahlungsstatus", "offen|ausgeglichen", "[2]"},
		{"Payé", "Non|Oui", "[2]"},
		{"Due date;Past due", "46389;47000|46632;0", "[2]"},
		{"Closed;Created from;Buy-from Vendor", "1/1/1900;Order A;Mill|1/1/1900;Order B;Carrier", "[]"},
		{"Contract end", "2030-01-01", "[]"},
		{"Open balance", "0|0|0", "[1 2 3]"},
		{"Amount due", "0|0|0", "[1 2 3]"},
		{"Total;Outstanding", "1000;300", "[1]"},
		{"Remaining", "300|0|0", "[1 2 3]"},
		{"Paid by", "|card|", "[2]"},
		{"Due date", "2027-01-05|Sep 2027|2027-01-09", "[2]"},
		{"Past due", "21 days|0|3 days", "[]"},
		{"Balance", "700|900|1300", "[]"},
		{"Balance", "650|450|50", "[1 3]"},
		{"Balance", "300", "[1]"},
		{"Account balance", "500|500|500", "[]"},
		{"Balance after payment", "0|0|0", "[]"},
		{"Days outstanding", "5|21|30", "[]"},
		{"Amount paid", "0.00|50.00|EUR 0.00", "[2]"},
		{"Total;Amount paid", "1000;300", "[1]"},
		{"Paid", "Yes|✓|1", "[1 2 3]"},
		{"Payment date", "|2026-12-20|", "[2]"},
		{"Payment block", "A|A|A", "[1 2 3]"},
		{"Approved", "Yes|No|", "[2 3]"},
		{"Status", "Avoin|Maksettu|Avoin", "[2]"},
		{"Status", "Query|Query|Open", "[1 2]"},
		{"Status", "Paid|On hold|Open", "[1 2]"},
		{"State", "posted|draft|posted", "[2]"},
		{"Freight", "Paid|Collect", "[1]"},
		{"Execution date", "2027-01-04|2027-01-25", "[2]"},
		{"Due", "2 de septiembre de 2027|August 2nd, 2027|20270902", "[1 2 3]"},
		{"Due", "2. März 2027|2 août 2027|sofort", "[2]"},
		{"Payer", "Acme|Other|Acme", "[2]"},
		{"Token", "EURB.3.0|EURB.4.0|BTC", "[2 3]"},
		{"Remaining", "700|100|400", "[2]"},
		{"Due date;Balance", ";700|2027-01-01;100", "[2]"},
		{"Date of birth;Next review", "03/04/65;2027-09-01", "[]"},
		{"Approved;Payment Hold;Payment block", "T;F;Free for payment", "[]"},
		{"Clearing date", "20.12.2026|00.00.0000|21.12.2026", "[1 3]"},
		{"Date closed", "|2026-11-21|", "[2]"},
		{"Paid to date", "0|50.00|0", "[2]"},
		{"Value date", "2027-01-02|2027-02-20", "[2]"},
		{"Approval", "Approved|Pending level 2", "[2]"},
		{"Status", "5 days overdue|Overdue (partially paid)|Due, not paid", "[2]"},
		{"Employee status", "Terminated|Terminated|Active", "[1 2]"},
		{"State", "Ready|Failed|Ready", "[2]"},
		{"Source account", "Main|Trust|Main", "[2]"},
		{"Payer reference;Net à payer", "R1;700|R2;200|R3;400", "[]"},
		{"Payment status", "|Scheduled|", "[2]"},
		{"Estado", "Pendiente|Retenida|Pendiente", "[2]"},
		{"Estado de pago", "No pagadas|Pagadas|No pagadas", "[2]"},
		{"Zahlungsstatus", "Offen|Teilweise bezahlt", "[2]"},
		{"Pagado", "No|Sí", "[2]"},
		{"Status", "Executed|Executed", "[1 2]"},
		{"Valuta", "01.03.2027", "[1]"},
		{"Hold Invoice;Release Date", "0;|1;2027-02-01|0;", "[2]!"},
		{"Should be paid", "Yes|No|Yes", "[2]"},
		{"Approval status", "Workflow approved|Auto-approved|Not required", "[]"},
		{"Open balance", "(700.00)|€ -|-400", "[2]"},
		{"Outstanding incl. VAT;Outstanding VAT", "700;112|100;16", "[2]"},
		{"Saldo", "700,00 H|100,00 H", "[2]"},
		{"PTO balance;Hours paid;Due in;Due date", "12;160;3;In 3 days|40;80;12;In 12 days", "[]"},
		// These files may be correct.
		{"Invoice date", "2026-12-01|2027-09-01", "[2]"},
		{"Outstanding", "700|200|100", "[3]"},
		{"Approval", "Approved||Approved", "[2]"},
		{"Open balance (USD)", "700|170|400", "[2]"},
		{"Order closed", "No|Yes", "[2]"},
		{"Warranty", "02/Sep/2029", "[1]"},
		// These are wrong.
		{"Status;Balance", "Not Paid;700|Not Paid;50", "[2]"},
		{"Date;Note", "2026-12-01;|2026-12-02;Paid", "[2]"},
		{"Lockup", "2027-02-01", "[1]"},
		{"Payment block", "|Active", "[2]"},
		{"Date of payment", "|2026-12-01", "[2]"},
		{"Status", "Approved|Submitted|No", "[2 3]"},
		{"Date;Payment", "2026-12-01;|2026-12-02;Partially paid", "[2]"},
		{"Approval state", "Approved|Waiting", "[2]"},
		// These may be wrong, although no row stands out.
		{"Status", "Maksettu|Maksettu|Maksettu", "[]!"},
		{"Status", "Query", "[]!"},
		{"Status", "0|0", "[]!"},
		{"Estado", "Retenida|Retenida", "[]!"},
		{"Due date", "Sep 2027|Sep 2027", "[]!"},
		{"Payment date", "2026-11-30|2026-11-30", "[]!"},
		{"Payment date", "2027-01-02|2027-01-04", "[]"},
		{"Payer", "Other|Other", "[]!"},
		{"Settled on", "|2026-12-01", "[]!"},
		{"Zahlstatus", "Neu|Neu", "[]!"},
	} {
		lines := []string{"to;amount;" + c.header}
		for i, value := range strings.Split(c.values, "|") {
			lines = append(lines, []string{"a;700;", "b;200;", "c;400;"}[i]+value)
		}
		marked, file := markedAtDesk(t, []byte(strings.Join(lines, "\n")), c.header)
		got := fmt.Sprint(marked)
		if file.Assumption != "" {
			got += "!"
		}
		if got != c.want {
			t.Errorf("%s with %s: got %s, want %s", c.header, c.values, got, c.want)
		}
	}
}
