package addressbook_test

import (
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/posnet/posnet/internal/pay/addressbook"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/pkg/program/terminal"
)

var mill, carrier, stranger = chain.Address{1}, chain.Address{2}, chain.Address{3}

// withAddresses puts the addresses in place of MILL, CARRIER and ZERO.
var withAddresses = strings.NewReplacer("MILL", mill.String(), "CARRIER", carrier.String(), "ZERO", chain.Address{}.String()).Replace

func parse(text string) (*addressbook.Book, error) {
	return addressbook.Parse([]byte(withAddresses(text)))
}

const plain = "name,address\nThe mill,MILL\nMüller,CARRIER\n"

func inUTF16(text string) string {
	var content []byte
	for _, unit := range utf16.Encode([]rune("\ufeff" + withAddresses(text))) {
		content = binary.LittleEndian.AppendUint16(content, unit)
	}
	return string(content)
}

var sameBook = map[string]string{
	"plain":             plain,
	"Excel in Europe":   "\ufeffsep=;\r\nName;Address;;\r\nThe mill;MILL;;\r\n;;;\r\nMüller;CARRIER;;\r\n",
	"Unicode text":      inUTF16(strings.ReplaceAll(plain, ",", "\t")),
	"no header":         "The mill,MILL\nMüller,CARRIER",
	"titles":            "Suppliers \"2027\"\n\nNames, and each address\n" + plain,
	"other columns":     "number,ADDRESS,name,note\n1,MILL,The mill,\"two\nlines\"\n2,CARRIER,Müller\n",
	"quotes and spaces": "\"name\", \"address\"\n The mill , \"MILL\"\nMüller\u00a0,CARRIER,\n",
	"from a web page":   "name,address\nThe\u00a0mill,MILL\nMu\u0308ller,CARRIER\n",
}

func TestABookIsTheSameHoweverItWasSaved(t *testing.T) {
	t.Parallel()
	for form, text := range sameBook {
		book, err := parse(text)
		if err != nil || len(book.Entries()) != 2 || book.Name(mill) != "The mill" || book.Name(carrier) != "Müller" {
			t.Errorf("%s: got %v, %v", form, book.Entries(), err)
		}
	}
}

var wrongBooks = []struct{ text, says string }{
	{"", "there is no header"},
	{"supplier,wallet\nThe mill,MILL", "line 2 has an address, but no header"},
	{"A,MILL\nname,address\nB,CARRIER", "line 2: "},
	{"name,address,Address\nA,MILL,CARRIER", "line 1: the column name or address is repeated"},
	{"name,address\n\nA,MILLq", "line 3: "},
	{"name,address\nA\n,MILL", "line 2: \"A\" has no address\nline 3: the name is empty"},
	{"name,address\nA,ZERO", "the zero address"},
	{plain + "the  Mill,MILL", `repeats "The mill" of line 2`},
	{plain + "Mu\u0308ller,MILL", `repeats "Müller" of line 3`},
	{plain + "Ｔhemill,MILL", `repeats "The mill"`},
	{"name,address\nCARRIER,MILL", "looks like an address"},
	{"name,address\nA\u202eB,MILL", "U+202E"},
	{"name,address\nA\u200bB,MILL", "U+200B"},
	{"name,address\n\u3164,MILL", "U+3164"},
	{"name,address\nA\x1b[2J,MILL", "U+001B"},
	{"name,address\nM\xfcller,MILL\nSöhne,CARRIER", "save it as CSV UTF-8"},
	{"name,address\n\"A\nB\",MILL", "line break"},
	{"name,address\nA,MILL\n\"B,CARRIER", "line 3: the quotes are wrong"},
	{"address,name\nMILL,Smith, John", "quote a field that contains ','"},
	{"name,address\n" + strings.Repeat("a", 101) + ",MILL", "more than 100 characters"},
	{"name,address\n" + strings.Repeat(",", 5000), "line 2 has more than 4096 bytes"},
	{"name,address\n" + strings.Repeat("A\n", 30), "line 21: \"A\" has no address\nlater lines were not checked"},
}

func TestOneWrongLineRefusesTheBook(t *testing.T) {
	t.Parallel()
	for _, c := range wrongBooks {
		if book, err := parse(c.text); book != nil || err == nil || !strings.Contains(err.Error(), c.says) {
			t.Errorf("%.80q: got %v, want an error with %q", c.text, err, c.says)
		}
	}
}

func TestABookHasALimitedNumberOfNames(t *testing.T) {
	t.Parallel()
	var text strings.Builder
	for i := range 50_001 {
		fmt.Fprintf(&text, "%d,%s\n", i, chain.Address{1, byte(i), byte(i >> 8)})
	}
	if _, err := addressbook.Parse([]byte(text.String())); err == nil || !strings.Contains(err.Error(), "line 50001: a book has at most") {
		t.Errorf("got %v, want the limit", err)
	}
}

func TestOnlyAnExactNameOrAnAddressChoosesAPayee(t *testing.T) {
	t.Parallel()
	book, err := parse(plain)
	if err != nil {
		t.Fatal(err)
	}

	for written, want := range map[string]chain.Address{"The mill": mill, "Mu\u0308ller": carrier, stranger.String(): stranger} {
		if got, err := book.Resolve(written); got != want || err != nil {
			t.Errorf("%q: got %s, %v", written, got, err)
		}
	}
	for written, says := range map[string]string{
		"the mill":          `is spelt "The mill"`,
		"The mil":           "neither an address nor a name",
		"book_test.go":      "neither an address nor a name",
		mill.String() + "q": "is not an address",
	} {
		if _, err := book.Resolve(written); err == nil || !strings.Contains(err.Error(), says) {
			t.Errorf("%q: got %v, want %q", written, err, says)
		}
	}
}

func TestAnEmptyBookMarksEveryPayeeAndNoBookMarksNone(t *testing.T) {
	t.Parallel()
	empty, err := parse("name,address")
	if err != nil {
		t.Fatal(err)
	}

	for book, want := range map[*addressbook.Book]string{empty: "pos1… UNKNOWN PAYEE", nil: "pos1…"} {
		if got := book.BesidePayee("pos1…", mill); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func FuzzParse(f *testing.F) {
	for _, text := range sameBook {
		f.Add([]byte(withAddresses(text)))
	}
	for _, c := range wrongBooks {
		f.Add([]byte(withAddresses(c.text)))
	}

	f.Fuzz(func(t *testing.T, content []byte) {
		book, err := addressbook.Parse(content)
		if err != nil {
			return
		}
		for _, entry := range book.Entries() {
			byName, _ := book.Resolve(entry.Name)
			byAddress, _ := book.Resolve(entry.Address.String())
			isOneToOne := byName == entry.Address && byAddress == entry.Address && book.Name(entry.Address) == entry.Name
			if !isOneToOne || terminal.Line(entry.Name) != entry.Name {
				t.Fatalf("accepted %+v", entry)
			}
		}
	})
}

func TestAnAddressMayHaveSeveralNames(t *testing.T) {
	t.Parallel()
	names := []string{"Huber / Sohn", "Kaya", "70001", "Factor / Bank", "Lee"}
	book, err := parse("name,address\nHuber / Sohn,MILL\nKaya,MILL\n70001,MILL\nFactor\u00a0/ Bank,MILL\nLee,MILL")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range names {
		if got, err := book.Resolve(name); got != mill {
			t.Errorf("%q resolves to %s, %v", name, got, err)
		}
	}

	earlier := addressbook.OfNames(book.Names(mill, stranger))
	if got := earlier.NamesOf(mill); !slices.Equal(got, names) || !earlier.Unknown(stranger) {
		t.Errorf("a record has the names %q, want %q and no others", got, names)
	}
	if got, want := book.Name(mill), "Huber / Sohn\u00a0/ Kaya\u00a0/ 70001 and 2 more"; got != want {
		t.Errorf("people see %q, want %q", got, want)
	}
}
