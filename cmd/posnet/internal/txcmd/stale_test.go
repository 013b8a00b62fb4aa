package txcmd_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/require"
)

func TestALostTransactionIsNotFinalAlthoughAStaleNodeIsFirst(t *testing.T) {
	t.Parallel()
	stale := newOffice(t)
	out := stale.tx(0, "transfer @mill 1 --asset POS --once rent --key-file @bank --outbox @box --wait -o json")
	_, result, _ := strings.Cut(out, "{") // warnings may come first
	var sent struct{ ID string }
	require.NoError(t, json.NewDecoder(strings.NewReader("{"+result)).Decode(&sent))

	exits(t, 0, "query", "tx", sent.ID, "--node", stale.node)

	recovered := stale.afterLoss()
	fails(t, "tx_not_found", "query", "tx", sent.ID, "--node", stale.node+","+recovered.node)

	recovered.solo.Forge() // the stale node now answers only that it is behind
	fails(t, "tx_not_found", "query", "tx", sent.ID, "--node", stale.node+","+recovered.node)
}
