package txcmd_test

import (
	"slices"
	"testing"

	"github.com/xuri/excelize/v2"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

const payExport = "deal --parts @wages.csv --asset EURB.3.0 --key-file @bank --once "

func TestARowWithoutAMemoIsRefusedAndEachWayOnThatItNamesWorks(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.bills("amount;Invoice", "1;R-1", "2;R-2")
	for _, mode := range []string{"", " --dry-run", " --out @deal", " --out @run --whole", " --accept-warnings format,cell"} {
		o.tx(1, payExport+"may"+mode, "lines 2, 3: ", `--column memo="Invoice"`, "--memo", "--allow-no-memo")
	}
	o.hasEuros(o.Worker.Address, "70.00")

	o.tx(0, payExport+"may --column memo=Invoice", "2 of 2 rows")
	o.tx(0, payExport+"june --memo june", "2 of 2 rows")
	o.tx(0, payExport+"july --allow-no-memo", "2 of 2 rows")

	o.bills("amount;memo;Due;Bank", "1;R-3;;", "2;;x;y")
	o.tx(1, payExport+"august", "line 3: ", `the column "memo"`)
	o.bills("amount;Nr;Bank", "1;R-3;x")
	o.tx(1, payExport+"august", `"Nr", "Bank"`, "--column memo=NAME")
	o.hasEuros(o.Worker.Address, "79.00")
}

func TestARunWithoutMemosThatHasBegunNeedsNoFlagToContinueOrReport(t *testing.T) {
	t.Parallel()
	for _, forged := range []bool{false, true} {
		o := newOffice(t)
		o.wages(101, "")
		o.crashAt.Store(1)
		o.tx(3, payWages)
		if forged {
			o.solo.Forge()
		}

		const repeat = payExport + "may --accept-warnings equal-rows"
		o.tx(0, repeat, "101 of 101 rows")
		o.tx(0, repeat+" -o json", `"paidNow": 0`)
		o.hasEuros(o.Worker.Address, "171.00")
	}
}

func TestARunWithoutMemosThatRelease0110HasBegunContinuesAfterTheSwitch(t *testing.T) {
	t.Parallel()
	o := newOfficeOfVersion3(t)
	first := chain.Tx{From: o.Bank.Address, Nonce: settlement.NameOf(o.solo.GenesisHash(), "may#1").Ticket()}
	payer.SetPayments(&first, slices.Repeat([]chain.Part{o.Bank.Gives(o.Worker, 100, o.EuroID, "")}, chain.MaxParts))
	o.solo.Commit(o.solo.Approve(first, httpapitest.Signer{Key: o.Bank.Key}))
	o.solo.UpgradeToVersion4()
	o.wages(201, "")

	const repeat = payExport + "may --accept-warnings equal-rows -o json"
	o.tx(0, repeat, `"paidRows": 201`, `"paidNow": 101`)
	o.tx(0, repeat, `"paidRows": 201`, `"paidNow": 0`)
	o.tx(1, payExport+"june --accept-warnings equal-rows", "--allow-no-memo")
	o.hasEuros(o.Worker.Address, "271.00")
}

func TestAMemoInExponentFormIsRefusedWhateverTheFlags(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.bills("amount;memo", "1;2,02612E+17", "2;R-1", "3;2E+17", "4;2.02612e+017", "5;1.00E-05")
	o.tx(1, payExport+"may --allow-no-memo --memo may", "lines 2, 4 to 6: ", "spreadsheet")

	o.bills("amount;memo", "1;1E5", "1;12E34", "1;2026E-001", "1;1.5E3", "1;R 1E+5", "1;202612000000000017")
	o.tx(0, payExport+"may", "6 of 6 rows")
	o.hasEuros(o.Worker.Address, "76.00")
}

func TestAWorkbooksNumberIsAMemoOnlyWithAllItsDigits(t *testing.T) {
	t.Parallel()
	const general, scientific = 0, 11
	o := newOffice(t)
	write := func(invoice float64, format int) {
		book := excelize.NewFile()
		defer book.Close()
		require.NoError(t, book.SetSheetRow("Sheet1", "A1", &[]any{"to", "amount", "memo"}))
		require.NoError(t, book.SetSheetRow("Sheet1", "A2", &[]any{o.Worker.Address.String(), 1, invoice}))
		style, err := book.NewStyle(&excelize.Style{NumFmt: format})
		require.NoError(t, err)
		require.NoError(t, book.SetCellStyle("Sheet1", "C2", "C2", style))
		content, err := book.WriteToBuffer()
		require.NoError(t, err)
		o.write("wages.csv", content.String())
	}

	write(202612000017, scientific)
	o.tx(1, payExport+"may", "line 2: ", "2.03E+11")
	write(2.02612e17, general)
	o.tx(1, payExport+"may", "line 2: ", "15 digits")
	write(202612000017, general)
	o.tx(0, payExport+"may", "1 of 1 rows")
	o.bills("amount;memo", "1;202612000017")
	o.tx(1, payExport+"june", "already paid")
}
