package client_test

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/keys"
)

// These examples need a node, which the tests of this package must not import: see internal/withnode. So they end with
// "Prints:" in place of "Output:", and 'go test' only compiles them here. A test in internal/withnode runs each of them
// against a new chain, and checks what it prints.

// Pay once. The name of a payment is its idempotency key: a second call with the same name, from any process, pays
// nothing and returns the same receipt.
func ExampleNetwork_Pay() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	net := must(client.Connect(ctx)) // without URLs, it takes those of POSNET_NODE
	defer net.Close()
	customer := loadKey("customer.pem") // the key of an account that has POS
	shop := must(chain.ParseAddress("pos13r8pf7ssfvgsljpl62s2hg3fw2afhtq8e4eenc9r5h0h6fvz4zjqm3pr89"))

	// The chain itself remembers the name, so the last argument needs no outbox.
	payment := client.Payment{To: shop, Asset: "POS", Amount: 1_500_000, Memo: "order-4711"}
	for range 2 {
		receipt, err := net.Pay(ctx, customer, "order-4711", payment, nil)
		switch {
		case err == nil:
			fmt.Println("paid in block", receipt.Height)
		case errors.Is(err, client.ErrOutcomeUnknown):
			fmt.Println("it may be paid: call Pay again with the same name")
		case errors.Is(err, client.ErrCancelled):
			fmt.Println("cancelled: this name never pays")
		default:
			fmt.Println("refused:", err)
		}
	}
	// Prints:
	// paid in block 2
	// paid in block 2
}

// The chain pays an invoice once, also under another name. A further payment needs a memo of its own, or Again.
func ExampleInvoicePaidError() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	net := must(client.Connect(ctx)) // without URLs, it takes those of POSNET_NODE
	defer net.Close()
	tenant := loadKey("customer.pem")
	landlord := must(chain.ParseAddress("pos13r8pf7ssfvgsljpl62s2hg3fw2afhtq8e4eenc9r5h0h6fvz4zjqm3pr89"))
	rent := client.Payment{To: landlord, Asset: "POS", Amount: 1_500_000, Memo: "rent"}
	must(net.Pay(ctx, tenant, "rent-january", rent, nil))

	_, err := net.Pay(ctx, tenant, "rent-february", rent, nil)
	if paid, ok := errors.AsType[*client.InvoicePaidError](err); ok {
		fmt.Println("this invoice was paid in block", paid.Height)
	}

	rent.Memo = "rent for February"
	fmt.Println("paid in block", must(net.Pay(ctx, tenant, "rent-february", rent, nil)).Height)
	// Prints:
	// this invoice was paid in block 2
	// paid in block 3
}

// Look up a payment by its name. That needs the payer's address, but no key.
func ExampleNetwork_Lookup() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	net := must(client.Connect(ctx)) // without URLs, it takes those of POSNET_NODE
	defer net.Close()
	customer := loadKey("customer.pem")
	shop := must(chain.ParseAddress("pos13r8pf7ssfvgsljpl62s2hg3fw2afhtq8e4eenc9r5h0h6fvz4zjqm3pr89"))
	payment := client.Payment{To: shop, Asset: "POS", Amount: 1_500_000, Memo: "order-4711"}
	must(net.Pay(ctx, customer, "order-4711", payment, nil))

	// "unused" does not prove that a name will stay unpaid: another process may have sent its payment.
	// To make sure that it is never paid, cancel it.
	for _, name := range []string{"order-4711", "order-4712"} {
		state := must(net.Lookup(ctx, customer.Public(), name))
		fmt.Println(name, "is", state.Status)
	}
	// Prints:
	// order-4711 is paid
	// order-4712 is unused
}

// Cancel a name, for example before you pay the order in another way. Either the cancellation or the payment becomes
// final, never both.
func ExampleNetwork_Cancel() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	net := must(client.Connect(ctx)) // without URLs, it takes those of POSNET_NODE
	defer net.Close()
	customer := loadKey("customer.pem")
	shop := must(chain.ParseAddress("pos13r8pf7ssfvgsljpl62s2hg3fw2afhtq8e4eenc9r5h0h6fvz4zjqm3pr89"))

	err := net.Cancel(ctx, client.KeySigner(customer), "order-4711", customer.Public(), nil)
	switch {
	case err == nil:
		fmt.Println("cancelled")
	case errors.Is(err, client.ErrPaid):
		fmt.Println("too late: it is paid")
	case errors.Is(err, client.ErrOutcomeUnknown):
		fmt.Println("it may be cancelled: call Cancel again")
	default:
		fmt.Println("not cancelled:", err)
	}

	payment := client.Payment{To: shop, Asset: "POS", Amount: 1_500_000, Memo: "order-4711"}
	if _, err := net.Pay(ctx, customer, "order-4711", payment, nil); errors.Is(err, client.ErrCancelled) {
		fmt.Println("a later call pays nothing")
	}
	// Prints:
	// cancelled
	// a later call pays nothing
}

// Follow the payments to a shop's account.
func ExampleNetwork_FollowEntries() {
	ctx := context.Background()
	net := must(client.Connect(ctx)) // without URLs, it takes those of POSNET_NODE
	defer net.Close()
	shop := must(chain.ParseAddress("pos13r8pf7ssfvgsljpl62s2hg3fw2afhtq8e4eenc9r5h0h6fvz4zjqm3pr89"))
	position := must(net.Position(ctx)) // at its first start, a shop stores this; later it loads what it has stored

	// A customer pays meanwhile.
	payment := client.Payment{To: shop, Asset: "POS", Amount: 1_500_000, Memo: "order-4711"}
	must(net.Pay(ctx, loadKey("customer.pem"), "order-4711", payment, nil))

	query := api.EntryQuery{Accounts: []chain.Address{shop}, Assets: []string{"POS"}, Cursor: position}
	for page, err := range net.FollowEntries(ctx, query) {
		if err != nil {
			fmt.Println(err)
			return
		}
		// A shop stores the orders, page.Next and page.BlockHash in one database transaction, and goes on.
		for _, e := range page.Entries {
			if e.Kind == api.EntryReceived { // the shop's own payments and fees are entries too
				fmt.Println(e.Memo, "has paid", chain.FormatPOS(uint64(e.Amount)), "POS")
				return
			}
		}
	}
	// Prints:
	// order-4711 has paid 1.5 POS
}

// One program proposes a payment, and another one, which has the key, approves and sends it.
func ExampleNetwork_Propose() {
	ctx := context.Background()
	net := must(client.Connect(ctx)) // without URLs, it takes those of POSNET_NODE
	defer net.Close()
	key := loadKey("customer.pem")
	shop := must(chain.ParseAddress("pos13r8pf7ssfvgsljpl62s2hg3fw2afhtq8e4eenc9r5h0h6fvz4zjqm3pr89"))

	deal := client.Deal{For: key.Public(), Parts: []client.Part{
		{To: shop, Asset: "POS", Amount: 1_500_000, Memo: "invoice-17"},
		{To: shop, Asset: "POS", Amount: 2_000_000, Memo: "invoice-18"},
	}}
	text := must(net.Propose(ctx, "invoices-march", deal, 0)).Marshal()

	// The approver checks what the file pays before it signs.
	file := must(approval.Parse(text))
	for _, p := range client.PaymentsOf(file) {
		fmt.Printf("%q: %d base units of %s, again: %t\n", p.Memo, p.Amount, p.Asset, p.Again)
	}
	missing := must(net.Approve(ctx, client.KeySigner(key), file, client.ApproveOptions{}))
	if len(missing) == 0 {
		fmt.Println("paid in block", must(net.Send(ctx, file)).Height)
	}
	// Prints:
	// "invoice-17": 1500000 base units of POS, again: false
	// "invoice-18": 2000000 base units of POS, again: false
	// paid in block 2
}

// loadKey reads a file of 'posnet keys generate'.
func loadKey(path string) keys.PrivateKey {
	key, _, err := keys.LoadPrivateFile(path)
	return must(key, err)
}

// must keeps the examples short. A program handles each error.
func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}
