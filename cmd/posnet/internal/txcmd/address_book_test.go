package txcmd_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/pay/addressbook"
)

const withBook = " --address-book @book.csv"

// listParties writes a book that lacks the worker and Carol, and has further lines.
func (o *office) listParties(more string) {
	o.write("book.csv", fmt.Sprintf("name,address\nAcme,%s\nMill,%s\nAlice,%s\nBob,%s\n%s",
		o.Acme.Address, o.Mill.Address, o.Alice.Address, o.Bob.Address, more))
}

func TestANameInTheBookIsPaidLikeItsAddress(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.listParties("")
	named := o.Mill.Address.String() + " (Mill)"

	o.tx(0, "transfer Mill 1 --asset POS --key-file @bank --wait"+withBook, named)
	o.tx(0, "deal --part @bank,Acme,1,EURB.3.0 --key-file @bank --wait -o json"+withBook, fmt.Sprintf(`"%s": "Acme"`, o.Acme.Address))
	o.hasEuros(o.Acme.Address, "830.50")

	o.tx(1, "transfer MILL 1 --key-file @bank"+withBook, `it is spelt "Mill"`)
	o.tx(1, "transfer Mill 1 --key-file @bank", "is not an address")
}

func TestApproversSeeNamesAndUnknownPayees(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.listParties("")
	unknown := o.Worker.Address.String() + " " + addressbook.UnknownMark

	o.tx(0, invoice+" --out @a"+withBook, o.Worker.Address.String()+" (worker) "+addressbook.UnknownMark)
	o.tx(0, "show @a"+withBook, unknown, "the address book lacks 1 payee", "(Alice) for "+o.Acme.Address.String()+" (Acme)", "(Bob)")
	o.tx(0, "show @a -o json"+withBook, `"unknownPayees"`, `"names"`)
	for _, output := range []string{"table", "json"} {
		if out := strings.ToLower(o.tx(0, "show @a -o "+output)); strings.Contains(out, "unknown") || strings.Contains(out, "names") {
			t.Errorf("without a book, want neither names nor marks:\n%s", out)
		}
	}
	o.tx(0, "approve @a --for Acme --key-file @bob --wait"+withBook, unknown, "final")
}

func TestTheSenderOfAnExchangeIsAPayeeToo(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.listParties("")
	o.tx(0, "deal --part @mill,@bank,1,POS --once a --key-file @bank --out @a")
	o.tx(0, "show @a"+withBook, o.Bank.Address.String()+" "+addressbook.UnknownMark)
}

func TestAPayrollTakesNamesAndWarnsOnceOfEachUnknownPayee(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.listParties("")
	o.wages(2, "Acme;1,00;EURB.3.0\n")

	out := o.tx(0, payWages+withBook, "the payee "+o.Worker.Address.String()+" is not in the address book")
	if warnings := strings.Count(out, "not in the address book"); warnings != 1 {
		t.Errorf("got %d warnings, want 1:\n%s", warnings, out)
	}
	o.hasEuros(o.Acme.Address, "830.50")
}

func TestANameThatIsAlsoAnotherKeyFileIsRefused(t *testing.T) {
	o := newOffice(t)
	t.Chdir(o.dir)
	t.Setenv("POSNET_ADDRESS_BOOK", "book.csv")

	o.listParties("carol," + o.Worker.Address.String())
	o.tx(1, "transfer carol 1 --key-file @bank", "but also a key file")
	o.listParties("carol," + o.Carol.Address.String())
	o.tx(0, "transfer carol 1 --asset POS --key-file @bank", "(carol)")
}

func TestNothingIsSignedWithAnInvalidBook(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.tx(0, invoice+" --out @a")
	o.listParties("Mill," + o.Worker.Address.String())

	o.tx(1, "transfer @worker 1 --asset POS --key-file @bank"+withBook, "book.csv: line 6")
	o.tx(1, "approve @a --for @acme --key-file @bob"+withBook, "book.csv: line 6")
	o.tx(1, "show @a"+withBook, "book.csv: line 6")
	o.tx(0, "show @a", "incomplete")
}

func TestAPayeeCalledTotalIsNotSkippedAsATotal(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.listParties("Total," + o.Carol.Address.String())
	o.wages(2, "Total;2,00;EURB.3.0\n")

	o.tx(0, payWages+",total"+withBook, "3 of 3 rows")
	o.hasEuros(o.Carol.Address, "2.00")
}
