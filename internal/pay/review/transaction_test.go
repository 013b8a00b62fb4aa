package review

import (
	"slices"
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/internal/pay/amounts"
	"github.com/posnet/posnet/node/chain"
)

func TestAReviewSaysWhichPaymentsAreMadeAgain(t *testing.T) {
	t.Parallel()
	name := httpapitest.Name{Genesis: chain.Hash{1}, Text: "March"}
	bill := chain.Part{From: httpapitest.Key(1).Public(), To: httpapitest.Key(2).Public(), Amount: 5, Memo: []byte("INV-7")}
	rent := bill
	rent.Memo = []byte("rent")
	tx := name.Single(httpapitest.Deal(bill, rent), 1)
	tx.From, tx.ValidUntil = bill.From, 100

	shown, err := Of(t.Context(), nil, amounts.NewCatalog(nil), nil, &tx)
	require.NoError(t, err)

	var warnings []string
	for _, field := range shown.Fields() {
		if field.Label == "WARNING" {
			warnings = append(warnings, field.Values...)
		}
	}
	want := []string{"payment 2 is made even if its invoice is already paid"}
	if shown.ID != tx.ID() || !slices.Equal(warnings, want) {
		t.Errorf("got %s with the warnings %q, want %s with %q", shown.ID, warnings, tx.ID(), want)
	}
}
