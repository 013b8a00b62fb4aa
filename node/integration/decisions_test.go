package integration

import (
	"os"
	"testing"

	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/chain"
)

// A decision lets blocks become larger than the genesis allowed, and peers take them.
func TestBlocksGrowByADecision(t *testing.T) {
	t.Parallel()
	require.Long(t, "needs a long chain")
	network := newTestNet(t, 2, func(p *chain.Params) { p.MaxBytes, p.MaxIdle = 64<<10, 2000 })
	network.genesis.Params.Authority = network.faucet.Public()
	file, err := network.genesis.MarshalFile()
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(network.file, file, 0o600); err != nil {
		t.Fatal(err)
	}
	network.start(0)
	network.start(1)
	p := network.genesis.Params
	p.MaxBytes = 1 << 20
	network.sign(0, chain.Tx{Kind: chain.TxDecide, Nonce: 1, ValidUntil: chain.FirstTime << 4, Payload: chain.ParamsPayload(&network.genesis.Params, &p)}, "?wait=final")
	const last = 500                                 // 300 bytes each
	for nonce := uint64(last); nonce >= 2; nonce-- { // the first comes last: then all are ready at once
		network.sign(0, chain.Tx{Kind: chain.TxTransfer, Nonce: nonce, To: network.genesis.Validators[0].Address, Amount: 1, Memo: make([]byte, 128)}, "")
	}
	var a struct{ Nonce, Height uint64 }
	network.eventually("all are final", func() bool {
		network.get(0, "accounts/"+chain.Address(network.faucet.Public()).String(), &a)
		return a.Nonce == last && network.height(0) >= a.Height // the account is a moment ahead of the status
	})
	largest := 0
	for height := uint64(1); height <= network.height(0); height++ {
		raw, err := network.client(0).RawBlock(t.Context(), height, 0)
		if err != nil {
			t.Fatal(err)
		}
		largest = max(largest, len(raw))
	}
	if largest <= 68<<10 {
		t.Errorf("the largest block has %d bytes: the test shows nothing", largest)
	}
}
