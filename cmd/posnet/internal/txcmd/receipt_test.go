package txcmd_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/golden"
	"github.com/posnet/posnet/internal/pay/addressbook"
	"github.com/posnet/posnet/node/keys"
)

// varying are the height and the ID in a receipt.
var varying = regexp.MustCompile(`(?m)^(block|transaction) .*$`)

func TestAReceiptSaysWhoPaidWhomHowMuch(t *testing.T) {
	t.Parallel()
	o := newOffice(t)

	var got strings.Builder
	for _, line := range []string{
		"transfer @worker 15 --asset POS --memo fees --key-file @bank",
		"transfer @bank 5 --asset EURB.3.0 --memo thanks --once invoice-1 --key-file @worker",
		"transfer @worker 2 --asset BOLT.4.0 --key-file @mill",
		"deal --part @worker,@bank,1,EURB.3.0,rent --part @worker,@bank,2,EURB.3.0 --key-file @worker",
	} {
		out := o.tx(0, line+" --wait")
		got.WriteString("$ posnet tx " + line + "\n" + varying.ReplaceAllString(out, "$1 …"))
	}
	golden.Check(t, "testdata/receipts.txt", got.String())
}

func TestAKeyFileLabelsItsAddressOnlyForPeople(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.listParties("")
	worker := o.Worker.Address.String()

	o.tx(0, "transfer @worker 1 --asset POS --key-file @mill --wait"+withBook,
		o.Mill.Address.String()+" (Mill)\n", worker+" (worker) "+addressbook.UnknownMark)
	if out := o.tx(0, "transfer @worker 1 --asset POS --key-file @mill --wait -o json"); strings.Contains(out, "worker") {
		t.Errorf("the JSON has the name of a key file:\n%s", out)
	}

	o.must(os.Mkdir(filepath.Join(o.dir, "other"), 0o700))
	o.must(keys.SavePrivateFile(filepath.Join(o.dir, "other", "mill"), o.Worker.Key))
	o.tx(0, "transfer @other/mill 1 --asset POS --key-file @mill --wait", worker+" ("+o.dir, "other/mill)")
}

func TestBothMemosOfOnePaymentAreShownToItsApprovers(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.tx(0, "deal --part @worker,@bank,1,EURB.3.0,inner --memo outer --once a --key-file @worker --out @a", `"inner"`, `"outer"`)
}
