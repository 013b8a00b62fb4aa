package approval_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
)

// named is the file of trade with the ticket of a name.
func named(t *testing.T, name string) *approval.File {
	t.Helper()
	file := signedBy(t)
	ticket, err := chain.TicketFor(file.Genesis, name)
	if err != nil {
		t.Fatal(err)
	}
	file.Tx.Nonce = ticket
	file.Name = name
	return file
}

func TestAFileKeepsOnlyANameThatItsTicketConfirms(t *testing.T) {
	t.Parallel()
	text := named(t, "Löhne#1").Marshal()
	var indented bytes.Buffer
	if err := json.Indent(&indented, text, "", "\t"); err != nil {
		t.Fatal(err)
	}
	renamed := named(t, "inv-19")
	renamed.Name = "invoice-19"
	inWhiteSpace := func(bits string) []byte {
		file := named(t, "a")
		file.Name = ""
		return append([]byte("{"+bits), file.Marshal()[1:]...)
	}

	for what, c := range map[string]struct {
		text []byte
		want string
	}{
		"as written":        {text, "Löhne#1"},
		"saved on Windows":  {[]byte("\ufeff" + strings.ReplaceAll(string(text), "\n", "\r\n")), "Löhne#1"},
		"reformatted":       {indented.Bytes(), "Löhne#1"},
		"without the field": {bytes.Replace(text, []byte(`"name": "Löhne#1",`), nil, 1), ""},
		"in white space":    {inWhiteSpace(" \t\t    \t"), "a"},
		"with another bit":  {inWhiteSpace(" \t\t   \t\t"), ""},
		"another name":      {renamed.Marshal(), ""},
		"too long a name":   {named(t, strings.Repeat("n", approval.MaxNameBytes+1)).Marshal(), ""},
	} {
		file, err := approval.Parse(c.text)
		if err != nil || file.Name != c.want {
			t.Errorf("%s: got %+v and %v, want the name %q", what, file, err, c.want)
		}
	}
}

func TestAFileWhoseNameWasEditedIsRefused(t *testing.T) {
	t.Parallel()
	text := bytes.Replace(named(t, "invoice-17").Marshal(), []byte("invoice-17"), []byte("invoice-18"), 1)
	if _, err := approval.Parse(text); err == nil || !strings.Contains(err.Error(), `the name "invoice-18"`) {
		t.Errorf("got %v, want a refusal of the name", err)
	}
}

func TestCopiesAreMergedWithoutASpareApproval(t *testing.T) {
	t.Parallel()
	listed := []chain.Address{alice.Public(), bob.Public(), carol.Public()}
	slices.SortFunc(listed, chain.Address.Compare)
	twoOfThree := chain.Agreement{{Account: acme, Keys: listed, Threshold: 2}}

	file := signedBy(t, alice)
	for _, other := range []*approval.File{signedBy(t, alice), signedBy(t, bob), signedBy(t, carol)} {
		if err := file.Merge(twoOfThree, other); err != nil {
			t.Fatal(err)
		}
	}
	if want := signedBy(t, alice, bob); !slices.Equal(file.Approvals, want.Approvals) {
		t.Errorf("got %s, want %s", file.Marshal(), want.Marshal())
	}

	if err := file.Merge(twoOfThree, named(t, "other")); !errors.Is(err, approval.ErrOtherTransaction) {
		t.Errorf("got %v for another transaction, want ErrOtherTransaction", err)
	}
}
