package released

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/settlement"
)

// paymentName is that of every trial, since each has its own account.
const paymentName = "wages"

// trial is one name, which the first program leaves in a state and the second continues.
type trial struct {
	state         string
	form          form
	first, second client
	keepsOutbox   bool // the second program has the outbox of the first
	actions       []string

	t       *testing.T // of the current phase
	world   *world
	gateway *gateway
	dir     string
	outbox  string // of the first program
	payer   keys.PrivateKey
	rows    []row
	file    string // the text of an approval file that the first program wrote while the name was unused
	isLeft  bool
}

// row is one payment. Its memo identifies it.
type row struct {
	From   chain.Address `json:"from"`
	To     string        `json:"to"`
	Asset  string        `json:"asset"`
	Amount uint64        `json:"amount,string"`
	Memo   string        `json:"memo"`
}

// prepare makes what must last as long as t.
func (tr *trial) prepare(t *testing.T, w *world, payer keys.PrivateKey) {
	tr.world, tr.payer = w, payer
	tr.gateway = newGateway(t, w)
	tr.dir, tr.outbox = t.TempDir(), t.TempDir()
	must(t, os.WriteFile(tr.keyFile(), keys.MarshalPrivatePEM(payer), 0o600))

	count := 1
	if tr.form == asRun {
		count = chain.MaxParts + 1
	}
	payee := newAddress(t)
	for i := range count {
		tr.rows = append(tr.rows, row{tr.account(), payee, api.AssetPOS, 1000, fmt.Sprint("row ", i+1)})
	}
}

func (tr *trial) account() chain.Address { return tr.payer.Public() }

func (tr *trial) keyFile() string { return filepath.Join(tr.dir, "payer.pem") }

// propose writes the approval file. Only in the state waiting does the first program's outbox know of it.
func (tr *trial) propose() {
	outbox := tr.t.TempDir()
	if tr.state == "waiting" {
		outbox = tr.outbox
	}
	tr.file = tr.user(tr.first, outbox).propose()
}

// firstSent is the transaction that the first program has sent first.
func (tr *trial) firstSent() *chain.Tx {
	sent := tr.gateway.submissions()
	if len(sent) == 0 {
		tr.t.Fatal("no transaction was sent")
	}

	var shown api.Transaction
	if tr.world.ask(tr.world.validator, http.MethodGet, sent[0].path, nil, &shown) != nil {
		must(tr.t, tr.world.ask(tr.world.cutOff, http.MethodGet, sent[0].path, nil, &shown))
	}
	return settlement.TxOf(&shown.Tx)
}

// checkForm ends a trial that would not test what its name says.
func (tr *trial) checkForm() {
	if nonce := tr.firstSent().Nonce; !chain.IsTicket(nonce) {
		tr.t.Fatalf("the %s has nonce %d", tr.form, nonce)
	}
}

// paidRows counts the rows that the chain has, and fails the test if it has one twice.
func (tr *trial) paidRows() int {
	seen := map[string]bool{}
	for _, entry := range tr.history() {
		for _, p := range settlement.TxOf(&entry.Tx).Payments() {
			if p.To == p.From {
				continue // a cancellation
			}
			if seen[string(p.Memo)] {
				tr.t.Fatalf("%s is paid twice", p.Memo)
			}
			seen[string(p.Memo)] = true
		}
	}
	return len(seen)
}

// history has all transactions that the account has sent.
func (tr *trial) history() (all []api.HistoryTx) {
	path := "/accounts/" + tr.account().String() + "/transactions?direction=out&kinds=all"
	for cursor := ""; ; {
		var page api.HistoryPage
		must(tr.t, tr.world.ask(tr.world.validator, http.MethodGet, path+cursor, nil, &page))
		all = append(all, page.Transactions...)
		if page.Next == nil {
			return all
		}
		cursor = "&cursor=" + *page.Next
	}
}
