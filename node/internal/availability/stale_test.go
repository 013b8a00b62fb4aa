package availability_test

import (
	"errors"
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/internal/availability"
)

func TestAStaleNodeDoesNotSayThatAnInvoiceIsPaid(t *testing.T) {
	t.Parallel()
	solo := httpapitest.New(t)
	solo.UpgradeToVersion4()
	bill := chain.Tx{Kind: chain.TxTransfer, From: solo.Faucet.Public(), To: solo.Spare, Amount: 5, Memo: []byte("INV-7")}
	name := httpapitest.Name{Genesis: solo.GenesisHash(), Text: "first"}
	solo.Commit(solo.Approve(name.Single(bill), httpapitest.Signer{Key: solo.Faucet}))

	alone := *solo.View()
	alone.Online = 0
	solo.Publish(&alone)
	stale := availability.Chain{
		Chain:           solo.Query(),
		OtherRecoveries: func() []gossip.OtherRecovery { return []gossip.OtherRecovery{{Theirs: chain.Hash{1}}} },
	}

	bill.Nonce = 1
	if _, err := stale.Outcome(t.Context(), &chain.SignedTx{Tx: bill}); !errors.Is(err, httpapi.ErrUnavailable) {
		t.Errorf("the outcome of another payment of the invoice: got %v, want the node unavailable", err)
	}
	invoice, _ := bill.Payments()[0].Invoice(&chain.Name{})
	if _, err := stale.Invoices(t.Context(), []chain.Hash{invoice}, chain.Tag{}); !errors.Is(err, httpapi.ErrUnavailable) {
		t.Errorf("the read of the invoice: got %v, want the node unavailable", err)
	}
	if _, err := stale.Invoices(t.Context(), []chain.Hash{{1}}, chain.Tag{}); err != nil {
		t.Errorf("the read of an unpaid invoice: %v", err)
	}
}
