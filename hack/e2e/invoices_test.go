package e2e

import (
	"context"
	"fmt"
	"sync"
	"time"

	payments "github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/pkg/pause"
)

// invoices are named payments of one base unit each, which several clerks make from one account to another.
type invoices struct {
	*network
	chain *payments.Network
	payer keys.PrivateKey
	payee chain.Address
	stop  func()

	mu    sync.Mutex
	final map[string]*payments.Receipt // by name; nil while the outcome is unknown
}

// payInvoices pays through the first pod until [invoices.arePaidOnce] is called. A clerk repeats a name until it is final.
func (n *network) payInvoices(payer keys.PrivateKey) *invoices {
	n.t.Helper()
	payee, err := keys.Generate(nil)
	must(n.t, err)
	in := &invoices{network: n, payer: payer, payee: payee.Public(), final: map[string]*payments.Receipt{}}
	in.chain, err = payments.Connect(n.t.Context(), n.url(0))
	must(n.t, err)
	n.t.Cleanup(in.chain.Close)

	ctx, cancel := context.WithCancel(n.t.Context())
	var clerks sync.WaitGroup
	for clerk := range 3 {
		clerks.Go(func() { in.work(ctx, clerk) })
	}
	in.stop = func() {
		cancel()
		clerks.Wait()
	}
	n.t.Cleanup(in.stop)
	return in
}

func (in *invoices) work(ctx context.Context, clerk int) {
	for number := 0; pause.For(ctx, 100*time.Millisecond); {
		name := fmt.Sprintf("invoice-%d-%d", clerk, number)
		receipt, err := in.pay(ctx, name)
		if err == nil {
			number++
		}

		in.mu.Lock()
		in.final[name] = receipt
		in.mu.Unlock()
	}
}

func (in *invoices) pay(ctx context.Context, name string) (*payments.Receipt, error) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	return in.chain.Pay(ctx, in.payer, name, payments.Payment{To: in.payee, Asset: "POS", Amount: 1, Memo: name}, nil)
}

func (in *invoices) count() int {
	in.mu.Lock()
	defer in.mu.Unlock()
	return len(in.final)
}

// awaitMore waits until the clerks have dealt with this many more names.
func (in *invoices) awaitMore(more int) {
	in.t.Helper()
	want := in.count() + more
	eventually(in.t, fmt.Sprintf("%d more invoices are paid", more), func(context.Context) error {
		if got := in.count(); got < want {
			return fmt.Errorf("%d of %d", got, want)
		}
		return nil
	})
}

// arePaidOnce stops the clerks, and repeats every name. It then checks on another owner's node that each payment is in
// the block that was reported, and that the payee has received nothing else.
func (in *invoices) arePaidOnce(witness *network) {
	t := in.t
	t.Helper()
	in.stop()
	for name, reported := range in.final {
		receipt, err := in.pay(t.Context(), name)
		must(t, err)
		if reported != nil && *receipt != *reported {
			t.Errorf("%s was final as %+v, and is now %+v", name, reported, receipt)
		}
		in.final[name] = receipt
	}

	witness.reaches(0, in.height(0))
	node := witness.node(0)
	for name, receipt := range in.final {
		tx, err := node.Transaction(t.Context(), receipt.ID)
		must(t, err)
		if tx.Height != receipt.Height {
			t.Errorf("%s was final in block %d, and is in block %d", name, receipt.Height, tx.Height)
		}
	}
	account, err := node.Account(t.Context(), in.payee, false)
	must(t, err)
	if int(account.Balance) != len(in.final) {
		t.Errorf("%d invoices have paid %d units", len(in.final), account.Balance)
	}
	t.Logf("%d invoices were paid", len(in.final))
}
