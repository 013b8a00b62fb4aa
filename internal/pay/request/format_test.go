package request_test

import (
	"bytes"
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

var (
	genesis      = chain.Hash{7}
	payee, other = chain.Address(httpapitest.Key(2).Public()), chain.Address(httpapitest.Key(3).Public())
	sender       = chain.Address(httpapitest.Key(1).Public())
)

// fileOf gives a transaction the ticket of a name.
func fileOf(name string, tx chain.Tx) *approval.File {
	tx.Nonce, _ = chain.TicketFor(genesis, name)
	tx.ValidUntil = 500
	if tx.From.IsZero() {
		tx.From = sender
	}
	return &approval.File{Genesis: genesis, Tx: tx}
}

func transfer(amount uint64) chain.Tx {
	return chain.Tx{Kind: chain.TxTransfer, To: payee, Amount: amount}
}

// runOf returns the files of the run may.
func runOf(txs ...chain.Tx) (files []*approval.File) {
	for i, tx := range txs {
		files = append(files, fileOf(settlement.DealName("may", i), tx))
	}
	return files
}

// textOf writes version 2 without checking anything.
func textOf(name string, files []*approval.File) []byte {
	var inner []json.RawMessage
	for _, file := range files {
		inner = append(inner, file.Marshal())
	}
	text, _ := json.Marshal(map[string]any{"version": 2, "name": name, "files": inner})
	return text
}

func readFixture(t testing.TB) []byte {
	t.Helper()
	text, err := os.ReadFile("testdata/version2.json")
	if err != nil {
		t.Fatal(err)
	}
	return text
}

func TestAStoredRequestKeepsItsMeaningAndItsID(t *testing.T) {
	t.Parallel()
	text := readFixture(t)
	r, err := request.Parse(text)
	if err != nil {
		t.Fatal(err)
	}

	files := r.Files()
	first, second := files[0].Tx.ID(), files[1].Tx.ID()
	if r.ID() != chain.Sum(first[:], second[:]) || r.Name() != "may" || files[1].Name != "may#2" || r.Rows() != 3 {
		t.Errorf("got the request %s, named %q, with %d rows", r.ID(), r.Name(), r.Rows())
	}
	if !bytes.Equal(r.Marshal(), text) || len(files[1].Approvals) != 1 {
		t.Errorf("it is written as\n%s", r.Marshal())
	}
}

func TestASingleFileIsWrittenInVersion1IfItHasTheNameOfTheRequest(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name, ticket string
		isVersion2   bool
	}{
		{"may", "may", false}, {"", "may", false}, {`"files"`, `"files"`, false}, {"may", "may#1", true},
	} {
		r, err := request.New(c.name, fileOf(c.ticket, transfer(1)))
		if err != nil {
			t.Fatal(err)
		}
		_, refusal := approval.Parse(r.Marshal())
		read, err := request.Parse(r.Marshal())
		if (refusal != nil) != c.isVersion2 || err != nil || read.Name() != c.name || read.ID() != r.ID() {
			t.Errorf("%+v is read with the error %v, and in version 1 with %v", c, err, refusal)
		}
	}
}

func TestNothingCanHideAmongTheRowsOfARun(t *testing.T) {
	t.Parallel()
	hundred := httpapitest.Deal(slices.Repeat([]chain.Part{{From: sender, To: payee, Amount: 1}}, 100)...)
	thiefKeys, _ := chain.NewKeys(1, 1, other)
	among := func(tx chain.Tx) []*approval.File { return runOf(hundred, hundred, tx, hundred) }
	cancellation := *settlement.TicketCancellation(sender, 0, 0, 0)
	elsewhere := runOf(hundred, hundred)
	elsewhere[1].Genesis = chain.Hash{8}
	costly := transfer(1)
	costly.Fee = chain.MaxSupply

	for says, files := range map[string][]*approval.File{
		"transaction 3 is not a payment": among(chain.Tx{Kind: chain.TxKeys, To: sender, Payload: chain.KeysPayload(1, thiefKeys)}),
		"3 is not a payment":             among(chain.Tx{Kind: chain.TxStake, To: payee, Amount: 1}),
		"is not a payment":               among(cancellation),
		"by the sender alone":            among(httpapitest.Deal(chain.Part{From: other, To: payee, Amount: 1})),
		"2 is not a cancellation":        runOf(cancellation, hundred),
		"another sender":                 among(chain.Tx{Kind: chain.TxTransfer, From: other, To: payee, Amount: 1}),
		"another chain":                  elsewhere,
		`belong to the name "may#1"`:     {fileOf("may", hundred), fileOf("may#2", hundred)},
		`belong to the name "may#2"`:     {fileOf("may#1", hundred), fileOf("may#3", hundred)},
		`to the name "may#2"`:            {fileOf("may#1", hundred), fileOf("may#1", hundred)},
		`to the name "may#1"`:            {fileOf("may#2", hundred)},
		"1 to 100 transactions":          runOf(slices.Repeat([]chain.Tx{transfer(1)}, 102)...),
		"has 1 to 100":                   nil,
		"sum of the payments":            runOf(slices.Repeat([]chain.Tx{transfer(chain.MaxSupply)}, 16)...),
		"sum of the fees":                runOf(slices.Repeat([]chain.Tx{costly}, 16)...),
	} {
		if _, err := request.Parse(textOf("may", files)); err == nil || !strings.Contains(err.Error(), says) {
			t.Errorf("got %v, want an error with %q", err, says)
		}
	}
}

func TestACancellationHasOnlyTicketsOfItsName(t *testing.T) {
	t.Parallel()
	cancelling := func(names ...string) (files []*approval.File) {
		for _, name := range names {
			file := fileOf(name, *settlement.TicketCancellation(sender, 0, 0, 0))
			file.Name = name
			files = append(files, file)
		}
		return files
	}
	longest := []string{"may"}
	for deal := range request.MaxFiles {
		longest = append(longest, settlement.DealName("may", deal))
	}

	for _, c := range []struct {
		names   []string
		version string
	}{
		{[]string{"may#1", "may#2"}, "2"}, {[]string{"may", "may#1"}, "4"}, {[]string{"may", "may#1", "may\r", "may\r#1"}, "4"}, {longest, "4"},
	} {
		r, err := request.New("may", cancelling(c.names...)...)
		if err != nil {
			t.Fatal(err)
		}
		text := r.Marshal()
		read, err := request.Parse(text)
		if err != nil || !bytes.Contains(text, []byte(`"version": `+c.version)) || bytes.Contains(text, []byte("may#1")) {
			t.Fatalf("got %v, want version %s without the implied names:\n%s", err, c.version, text)
		}
		if !slices.EqualFunc(read.Files(), c.names, func(f *approval.File, name string) bool { return f.Name == name }) {
			t.Errorf("the names %q are not read back", c.names)
		}
	}

	for says, files := range map[string][]*approval.File{
		`2 does not belong to the name "may"`: cancelling("may", "june"),
		"2 has the ticket of an earlier one":  cancelling("may", "may"),
		"2 is not a cancellation":             append(cancelling("may"), fileOf("may#1", transfer(1))),
	} {
		if _, err := request.Parse(textOf("may", files)); err == nil || !strings.Contains(err.Error(), says) {
			t.Errorf("got %v, want an error with %q", err, says)
		}
	}
}

func TestADamagedRequestIsRefusedWithAReason(t *testing.T) {
	t.Parallel()
	text := string(readFixture(t))
	for says, damaged := range map[string]string{
		"update the program":         strings.Replace(text, `"version": 2`, `"version": 5, "note": ""`, 1),
		"version must be 2":          strings.Replace(text, `"version": 2`, `"version": 1`, 1),
		`unknown field "total"`:      strings.Replace(text, `"version": 2`, `"version": 2, "total": 1`, 1),
		"the name is missing":        strings.Replace(text, `"may"`, `""`, 1),
		`the name "june#1"`:          strings.Replace(text, `"may"`, `"june"`, 1),
		"is not of this transaction": strings.ReplaceAll(text, `"genesisHash": "07`, `"genesisHash": "08`),
		"unexpected end":             text[:len(text)/2],
		"after top-level value":      text + text,
		"line 2: duplicate":          strings.Replace(text, `"version": 2`, `"version": 2, "version": 2`, 1),
		"line 3: duplicate":          strings.Replace(text, `"version": 2`, `"version": 2, "Name": "june"`, 1),
		"more than 4194304 bytes":    text + strings.Repeat(" ", request.MaxBytes),
	} {
		if _, err := request.Parse([]byte(damaged)); err == nil || !strings.Contains(err.Error(), says) {
			t.Errorf("got %v, want an error with %q", err, says)
		}
	}
}

func TestARequestOpensWithAByteOrderMarkAndKeysInAnotherCase(t *testing.T) {
	t.Parallel()
	text := "\ufeff" + strings.Replace(string(readFixture(t)), `"name"`, `"NAME"`, 1)
	if r, err := request.Parse([]byte(text)); err != nil || r.Name() != "may" {
		t.Errorf("got %v and %v, want the request may", r, err)
	}
}

func FuzzParse(f *testing.F) {
	cancellation := *settlement.TicketCancellation(sender, 0, 0, 0)
	f.Add(readFixture(f))
	f.Add(textOf("may", runOf(transfer(1), transfer(2)))) // no signature guards its bytes
	f.Add(textOf("may", runOf(cancellation, cancellation)))
	f.Add(fileOf("may", transfer(1)).Marshal())

	f.Fuzz(func(t *testing.T, data []byte) {
		r, err := request.Parse(data)
		if err != nil {
			return
		}

		files := r.Files()
		for i, file := range files {
			name := settlement.DealName(r.Name(), i)
			if r.IsCancellation() {
				name = file.Name
			}
			inOrder := settlement.IsTicketOf(r.Genesis(), name, file.Tx.Nonce)
			sameKind := file.Tx.From == r.Sender() && settlement.CancelsTicket(&file.Tx) == r.IsCancellation()
			if len(files) > 1 && (!inOrder || !sameKind || len(file.Tx.Payments()) == 0) {
				t.Fatalf("transaction %d was accepted: %+v", i+1, file.Tx)
			}
		}

		again, err := request.Parse(r.Marshal())
		if err != nil || again.ID() != r.ID() || again.Name() != r.Name() || !bytes.Equal(again.Marshal(), r.Marshal()) {
			t.Fatalf("after writing and reading, got %+v and %v, want %+v", again, err, r)
		}
	})
}
