package integration

import (
	"errors"
	"fmt"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/client"
)

func TestGoodPaymentsAreTimedOnceAndNeverCountAsRefused(t *testing.T) {
	t.Parallel()
	const nodes, payments = 3, 5
	network := newTestNet(t, nodes, nil)
	for i := range nodes {
		network.start(i)
	}
	network.eventually("the chain begins", func() bool { return network.height(0) > 0 })
	c, err := client.New(fmt.Sprintf("127.0.0.1:%d", network.nodes[0].ports.API), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()

	transfer := func(nonce, amount uint64) []byte {
		to := network.genesis.Validators[0].Address
		tx := chain.Tx{Kind: chain.TxTransfer, From: network.faucet.Public(), Nonce: nonce, To: to, Amount: amount, Fee: 1000}
		signature := network.faucet.Sign(chain.TxMessage(network.genesis.Hash(), &tx))
		return chain.Encode(&chain.SignedTx{Tx: tx, Signature: signature})
	}
	total := func(name string) (sum float64) {
		for i := range nodes {
			sum += network.metric(i, "posnet_"+name)
		}
		return sum
	}

	// Each is sent twice while it waits, and again when it is final.
	for nonce := uint64(1); nonce <= payments; nonce++ {
		twice := [][]byte{transfer(nonce, 1), transfer(nonce, 1)}
		_, waiting := c.SubmitBatch(t.Context(), twice)
		network.eventually("it is final", func() bool { return total("transactions_final_total") == float64(nodes*nonce) })
		_, final := c.SubmitBatch(t.Context(), twice)
		if err := errors.Join(waiting, final); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := c.Submit(t.Context(), transfer(1, 2)); err == nil {
		t.Error("another payment with a used nonce was accepted")
	}

	for name, want := range map[string]float64{
		"transaction_latency_seconds_count":          payments,
		`mempool_rejected_total{reason="duplicate"}`: 0,
		`mempool_rejected_total{reason="bad_nonce"}`: 1,
	} {
		if got := total(name); got != want {
			t.Errorf("%s is %v, want %v", name, got, want)
		}
	}
}
