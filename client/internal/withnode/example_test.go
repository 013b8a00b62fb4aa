package withnode_test

import (
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

// A customer asks twice to pay for an order, and the shop is paid once.
func Example() {
	err := func() error {
		ctx := context.Background()
		net, err := client.Connect(ctx, os.Getenv("POSNET_NODE")) // such as http://127.0.0.1:8050
		if err != nil {
			return err
		}
		defer net.Close()
		customer, _, err := keys.LoadPrivateFile("customer.pem")
		if err != nil {
			return err
		}
		shop, err := chain.ParseAddress("pos13r8pf7ssfvgsljpl62s2hg3fw2afhtq8e4eenc9r5h0h6fvz4zjqm3pr89")
		if err != nil {
			return err
		}
		position, err := net.Position(ctx)
		if err != nil {
			return err
		}

		for range 2 {
			payment := client.Payment{To: shop, Asset: "POS", Amount: 1_500_000, Memo: "order-4711"}
			receipt, err := net.Pay(ctx, customer, "order-4711", payment, client.DirOutbox("outbox"))
			if err != nil {
				return err
			}
			fmt.Println("paid in block", receipt.Height)
		}

		done := errors.New("seen")
		err = net.Follow(ctx, []chain.Address{shop}, position, func(e client.Event) error {
			fmt.Println(e.Tx.Memo, "has paid", chain.FormatPOS(uint64(e.Tx.Amount)), "POS")
			return done // a shop stores the order together with e.Position, and continues
		})
		if errors.Is(err, done) {
			return nil
		}
		return err
	}()
	if err != nil {
		fmt.Println(err)
	}
	// Output:
	// paid in block 1
	// paid in block 1
	// order-4711 has paid 1.5 POS
}
