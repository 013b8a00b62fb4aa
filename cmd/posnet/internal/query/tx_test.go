package query

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

func TestAPendingTransactionIsShownWithItsDelay(t *testing.T) {
	t.Parallel()
	var out strings.Builder
	tx := &api.Transaction{Status: api.Pending, Tx: api.Tx{Kind: chain.TxTransfer}, Delay: "it waits at a private node"}
	units{}.showTx(&out, tx)
	if !strings.Contains(out.String(), tx.Delay) {
		t.Errorf("the output lacks %q:\n%s", tx.Delay, &out)
	}
}
