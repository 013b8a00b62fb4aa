package withnode_test

import (
	"context"
	"fmt"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

// One program proposes a payment, and another one, which has the key, approves and sends it.
func ExampleNetwork_Propose() {
	ctx := context.Background()
	net := must(client.Connect(ctx, nodeURL))
	defer net.Close()
	key, _, err := keys.LoadPrivateFile("customer.pem")
	if err != nil {
		panic(err)
	}
	shop := must(chain.ParseAddress("pos13r8pf7ssfvgsljpl62s2hg3fw2afhtq8e4eenc9r5h0h6fvz4zjqm3pr89"))

	deal := client.Deal{For: key.Public(), Parts: []client.Part{
		{To: shop, Asset: "POS", Amount: 1_500_000, Memo: "invoice-17"},
		{To: shop, Asset: "POS", Amount: 2_000_000, Memo: "invoice-18"},
	}}
	text := must(net.Propose(ctx, "invoices-march", deal, 0)).Marshal()

	// The approver checks what the file pays before it signs.
	file := must(approval.Parse(text))
	for _, p := range file.Tx.Payments() {
		fmt.Printf("%q: %d base units of %s\n", p.Memo, p.Amount, p.Asset)
	}
	missing := must(net.Approve(ctx, client.KeySigner(key), file, client.ApproveOptions{}))
	if len(missing) == 0 {
		fmt.Println("paid in block", must(net.Send(ctx, file)).Height)
	}
	// Output:
	// "invoice-17": 1500000 base units of POS
	// "invoice-18": 2000000 base units of POS
	// paid in block 2
}

// must keeps the example short. A program handles each error.
func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}
