package txcmd_test

import (
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/cmd/posnet/internal/commands"
	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/httpapitest"
)

const impliedPOS = "no asset is named"

func TestPayingPOSWithoutNamingItIsRefusedIfTheAccountHasAnAsset(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	for _, line := range []string{
		"transfer @alice 5 --key-file @bank --once a",
		"transfer @alice 5 --key-file @bank",
		"transfer @bank 1 --for @acme --key-file @alice --once b --out @b",
		"transfer @bank all --key-file @mill",
	} {
		o.tx(1, line, impliedPOS, httpapitest.Euro, "--asset POS")
	}
	if o.puts.Load() != 0 {
		t.Error("a transaction was sent")
	}

	o.tx(0, "transfer @alice 5 --asset POS --key-file @bank --once a --wait")
	o.tx(0, "transfer @alice 5 --key-file @bank --once a", "already paid")
	o.tx(0, "faucet @alice 1 --key-file @bank --wait")
	o.tx(0, "transfer @bank 1 --key-file @alice --wait") // she has only POS

	o.node = between(t, o.node, func(r *http.Response) error {
		if strings.HasSuffix(r.Request.URL.Path, "/balances") {
			answerWith(r, http.StatusBadRequest, `{"error":{"code":"bad_request","message":"not now"}}`)
		}
		return nil
	})
	o.tx(1, "transfer @bank 1 --key-file @alice", impliedPOS, "cannot be read")
	o.tx(0, "transfer @bank 1 --asset POS --key-file @alice")
}

func TestTheDefaultAssetIsPaidOnlyWhereNoneIsNamed(t *testing.T) {
	o := newOffice(t)
	t.Setenv("POSNET_ASSET", httpapitest.Euro)
	o.write("bare.csv", fmt.Sprintf("to,amount\n%s,4\n", o.Worker.Address))
	o.write("named.csv", fmt.Sprintf("to,amount,asset\n%s,8,POS\n", o.Worker.Address))
	o.write("blank.csv", fmt.Sprintf("to,amount,asset\n%s,8,\n", o.Worker.Address))
	const bank = " --key-file @bank --wait"

	o.tx(0, "transfer @worker 1"+bank, "1.00 "+httpapitest.Euro, "0.002 POS")
	o.tx(0, "deal --part @bank,@worker,2"+bank)
	o.tx(0, "deal --parts @bare.csv --allow-no-memo --once a"+bank, "from POSNET_ASSET")

	o.tx(0, "transfer @worker 8 --asset POS"+bank, "8 POS")
	o.tx(0, "faucet @worker 8"+bank, "8 POS")
	o.tx(0, "deal --parts @named.csv --allow-no-memo --once b"+bank, "8 POS")
	o.tx(0, "deal --parts @bare.csv --allow-no-memo --asset POS --once c"+bank, "4 POS")
	o.tx(1, "deal --parts @blank.csv --once d"+bank, "must not be empty")
	o.tx(1, "transfer @worker all"+bank, "only for --asset POS")
	o.tx(1, "take @worker 1"+bank, "name the asset")
	o.hasEuros(o.Worker.Address, "77.00")
	clitest.Shows(t, exits(t, 0, "query", "statement", o.Worker.Address.String(), "--node", o.node), "77.00")

	t.Setenv("POSNET_ASSET", "POS")
	o.tx(0, "transfer @worker 1"+bank, "1 POS")
	t.Setenv("POSNET_ASSET", "EURB")
	o.tx(1, "transfer @worker 1"+bank, `POSNET_ASSET: "EURB" is not an asset`)
}

func TestAWrongAssetIsAnsweredWithThoseOfTheAccount(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.write("bare.csv", fmt.Sprintf("to,amount\n%s,4\n", o.Bank.Address))
	o.write("symbol.csv", fmt.Sprintf("to,amount,asset\n%s,4,EURB\n", o.Bank.Address))

	for _, line := range []string{
		"transfer @bank 1 --asset EURB",
		"transfer @bank 1 --asset EURB.9.9",
		"transfer @bank 1 --asset EURO.3.0",
		"deal --part @worker,@bank,1,EURB",
		"deal --parts @bare.csv --allow-no-memo --once a --asset EURB",
		"deal --parts @bare.csv --allow-no-memo --once a --asset EURB.9.9",
		"deal --parts @symbol.csv --once a",
		"freeze @bank --asset EURB",
	} {
		if out := o.tx(1, line+" --key-file @worker", "the account has "+httpapitest.Euro); strings.Contains(out, "EURB.812.3") {
			t.Errorf("%s invents an asset:\n%s", line, out)
		}
	}
	for _, command := range []string{"statement", "account"} {
		clitest.Refused(t, commands.New(), "the account has "+httpapitest.Euro,
			"query", command, o.Worker.Address.String(), "--asset", "EURB", "--node", o.node)
	}
	o.tx(1, "transfer @bank 1 --asset EURB --key-file @carol", "'posnet query balances ACCOUNT' lists")
	if o.puts.Load() != 0 {
		t.Error("a transaction was sent")
	}
}

func TestCompletionOffersTheAssetsOfTheAccountAndTheNamesOfTheBook(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.listParties("")
	const euros = httpapitest.Euro + "\t70.00\n" + httpapitest.Lookalike + "\t0.000000007000\n:"

	for line, want := range map[string]string{
		"tx transfer --key-file @worker --asset E":                   euros,
		"tx deal --key-file @carol --for @worker --asset E":          euros,
		"query statement @worker --asset E":                          euros,
		"tx transfer --key-file @missing --asset P":                  "POS\n:",
		"tx transfer --address-book @book.csv M":                     "Mill\n:",
		"tx approve invoice.json --address-book @book.csv --for Acm": "Acme\n:",
	} {
		words := strings.Fields(strings.ReplaceAll(line, "@", o.dir+string(filepath.Separator)))
		args := append([]string{"__complete", words[0], words[1], "--node", o.node}, words[2:]...)
		if got := clitest.Must(t, commands.New(), args...); !strings.HasPrefix(got, want) {
			t.Errorf("%s completes to %q, want %q", line, got, want)
		}
	}
}
