package payroll

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

var withAddresses = strings.NewReplacer("@a", "pos1"+strings.Repeat("a", 58), "@b", "pos1"+strings.Repeat("c", 58)).Replace

func optionsOf(t *testing.T, flags string) Options {
	t.Helper()
	options := Options{Now: today, IsKeyFile: func(written string) bool { return written == "sum" }}
	apply := map[string]func(string) error{
		"--asset": options.SetAsset, "--column": options.SetColumn, "--ignore-column": options.IgnoreColumn,
		"--control-total": options.SetControlTotal, "--control-count": options.SetControlCount,
	}
	for flag := range slices.Chunk(strings.Fields(flags), 2) {
		if err := apply[flag[0]](flag[1]); err != nil {
			t.Fatal(err)
		}
	}
	return options
}

const (
	euros     = "--asset EURB.3.0"
	eurIsEuro = "--asset EUR=EURB.3.0"
	wise      = "name,recipientDetail,sourceCurrency,targetCurrency,amountCurrency,amount,paymentReference\nAnn,@a,EUR,EUR,target,12.50,May"
)

var layouts = map[string]struct{ text, flags, rows, notes string }{
	"Safe": {
		"token_type,token_address,receiver,amount,id\nerc20,EURB.3.0,@a,12.5,\nnative,,@b,1,", "--asset native=POS",
		"2 @a 12.5 EURB.3.0 |3 @b 1 POS ", `to="receiver", amount="amount", asset="token_address"|columns ignored: "token_type", "id"`,
	},
	"Stellar": {
		"phone,walletAddress,walletAddressMemo,id,amount,paymentID\n+15550100,@a,May,r1,12,7", euros + " --ignore-column paymentID",
		"2 @a 12 EURB.3.0 May", `ignored: "phone", "id", "paymentID"`,
	},
	"Solana": {"recipient,amount,lockup_date\n@a,42.0,", euros, "2 @a 42 EURB.3.0 ", `ignored: "lockup_date"`},
	"Wise": {
		wise, eurIsEuro + " --column to=recipientDetail --column asset=targetCurrency --ignore-column 3 --ignore-column amountCurrency",
		"2 @a 12.5 EURB.3.0 May", `memo="paymentReference"`,
	},
	"PayPal": {
		"@a,\"12,50\",eur,ID1,May,PAYPAL\n@b,1,EUR,,,VENMO,PRIVATE", eurIsEuro + " --column memo=5",
		"1 @a 12.5 EURB.3.0 May|2 @b 1 EURB.3.0 ", "to=1, amount=2, asset=3, memo=5|columns ignored: 4, 6, 7",
	},
	"a spreadsheet": {
		"Wages \"May\", 2027\nFrom;1.5.2027;To;31.5.2027\n\nName;Wallet;Amount\nAnn;@a;1.000,50\nBo;;0,00\nCy;@b;2\nTotal;;1.002,50", euros,
		"5 @a 1000.5 EURB.3.0 |7 @b 2 EURB.3.0 ",
		"skipped lines 1, 2: above the header|skipped line 6: the amount is 0|skipped line 8: a total",
	},
	"another language": {
		"Konto;Brutto;Betrag\n@a;3;2", euros + " --column to=konto --column amount=Betrag", "2 @a 2 EURB.3.0 ", `ignored: "Brutto"`,
	},
	"a chosen amount":  {"to,Gross,Net\n@a,3.00,2", euros + " --column amount=Net", "2 @a 2 EURB.3.0 ", `ignored: "Gross"`},
	"numbered columns": {"Ann;2;@a", euros + " --column to=3 --column amount=2", "1 @a 2 EURB.3.0 ", "ignored: 1"},
	"a bare sum":       {"@a,1\n@b,2\n,3", euros, "1 @a 1 EURB.3.0 |2 @b 2 EURB.3.0 ", "skipped line 3"},
	"subtotals": {
		"to,amount\n@a,1\nSubtotal,1\n@b,2\nSubtotal,2\nTotal:,3", euros, "2 @a 1 EURB.3.0 |4 @b 2 EURB.3.0 ", "lines 3, 5, 6",
	},
	"the symbol of --asset":         {"to,amount,asset\n@a,1,eurb\n@b,2,", euros, "2 @a 1 EURB.3.0 |3 @b 2 EURB.3.0 ", ""},
	"a memo that reads as a total":  {",@a,1,POS\n,@b,1,POS,Total", "", "1 @a 1 POS |2 @b 1 POS Total", ""},
	"a key file named as a total":   {",@a,1,POS\n,sum,1,POS", "", "1 @a 1 POS |2 sum 1 POS ", ""},
	"a key file named as a column":  {",wallet,1,POS,amount", "", "1 wallet 1 POS amount", ""},
	"a memo that reads as a header": {",a,1,POS,x;to;amount", "", "1 a 1 POS x;to;amount", ""},
}

func TestFilesOfOtherProgramsAreReadAndExplained(t *testing.T) {
	t.Parallel()
	for name, c := range layouts {
		file, err := Parse([]byte(withAddresses(c.text)), optionsOf(t, c.flags))
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}

		var rows []string
		for _, row := range file.Rows {
			rows = append(rows, fmt.Sprintf("%d %s %s %s %s", row.Line, row.To, row.Amount, row.Asset, row.Memo))
		}
		if got := strings.Join(rows, "|"); got != withAddresses(c.rows) {
			t.Errorf("%s: got the rows %q, want %q", name, got, c.rows)
		}
		if got := strings.Join(file.Notes, "|"); !strings.Contains(got, c.notes) {
			t.Errorf("%s: got the notes %q, want %q", name, got, c.notes)
		}
	}
}

func TestAnAmbiguousFileIsRefusedByLineAndCause(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ text, flags, want string }{
		{"Recipient,Wallet,Amount\nAnn,@a,1", euros, `line 1: the column for "to" is repeated, as "Recipient", "Wallet"`},
		{"Lohn, Mai\nKonto;Betrag\n@a;1", euros, `line 2: there is no column "to": choose one of "Konto", "Betrag"`},
		{"payee,memo,sum\nThe mill,May,5", euros, `line 1: there is no column "amount": choose one of "payee", "memo", "sum"`},
		{"Supplier;Amount\nThe mill;5", euros, `line 1: there is no column "to": choose one of "Supplier", "Amount"`},
		{"Konto;Betrag;Währung\n@a;1;EUR", eurIsEuro, "--column memo=NAME and --column asset=NAME"},
		{"to,amount\n@a,1", euros + " --column memo=Note", `there is no column "Note"`},
		{"to,amount\n@a,1", euros + " --column memo=1 --column to=to", "given twice"},
		{"to,amount\n@a,1", eurIsEuro, `no column "asset" for --asset SYMBOL=ASSET`},
		{"to,amount,currency\n@a,1,EURB", "", `line 2: "EURB" is not an asset`},
		{"to,amount,currency\n@a,1,USD", euros, `line 2: the asset "USD" contradicts`},
		{"to,amount,asset\n@a,1,EURB.4.0", euros, "line 2: the asset EURB.4.0 contradicts"},
		{"@a,1,EUR\n@b,1,USD", eurIsEuro, `line 2: "USD" is not an asset`},
		{"token_address,receiver,amount\n,@a,1", euros, "line 2: an empty token address"},
		{"to;amount;x\n@a;1;USD", euros, `line 2: the column "x" is not used, but "USD" looks like an asset`},
		{wise, euros + " --column to=2", `"sourceCurrency" is not used`},
		{"to;amount;Net pay\n@a;2;1", euros, "looks like an amount"},
		{"to;amount;Paid from\n@a;2;Acme", euros, "looks like the sender"},
		{"to;amount;x\n@a;2;@b", euros, "looks like the sender or the recipient"},
		{"recipient,amount,lockup_date\n@a,1,\n@b,1,2030-01-01", euros, `line 3: the column "lockup_date"`},
		{"to,amount\n@a,1\n@b,2.5\nTotal,4", euros, "line 4: the total is 4, but the rows above add up to 3.5"},
		{"name,to,amount\nAnn,@a,1\nBo,@b,1\nCy,,2", euros, "line 4: the row has no recipient"},
		{"name,to,amount\nAnn,@a,1\nTotal,@b,1", euros, "line 3: the row may be a total or a payment"},
		{"@a,1O\nto,amount\n@b,1", euros, "line 1 may be a payment"},
		{"to,name,hours,amount,note\n@a,Lee, Ann,40.5,900.5,", euros, "line 2: expected the fields"},
		{"to,amount,id\n@a,12,50", euros, `line 2: "12,50" is ambiguous`},
		{"to,amount,id\n@a,12,50,7", euros + " --ignore-column id", `line 2: "12,50" is ambiguous`},
	} {
		file, err := Parse([]byte(withAddresses(c.text)), optionsOf(t, c.flags))
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%q: got %v, %v; want %q", c.text, file, err, c.want)
		}
	}
}
