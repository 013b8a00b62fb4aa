package node_test

import (
	"encoding/hex"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/chain"
)

// refusesAsIsolated reports whether node i answers a request with 503 and the peer id to list.
func (network *privateNet) refusesAsIsolated(i int, method, path, body string) bool {
	network.t.Helper()
	request, err := http.NewRequest(method, "http://"+network.apiAddress(i)+"/api/v1"+path, strings.NewReader(body))
	network.must(err)
	request.Header.Set("Authorization", "Bearer "+privateToken)
	request.Header.Set("Content-Type", "application/json")
	response, err := http.DefaultClient.Do(request)
	network.must(err)
	defer response.Body.Close()

	answer, err := io.ReadAll(response.Body)
	network.must(err)
	return response.StatusCode == http.StatusServiceUnavailable && strings.Contains(string(answer), network.owners[i].peerID)
}

func TestTheGuestOfAGuestAcceptsNoPaymentsUntilAMemberListsIt(t *testing.T) {
	skipIfShort(t)
	t.Parallel()
	network := newPrivateNet(t, 1, 2, nil)
	network.list(0, 1)
	network.list(1, 2)
	network.run(0)
	network.run(1)
	network.run(2, network.seed(1))

	tx := network.oneUnit()
	tx.From, tx.Nonce = network.faucet.Public(), 1
	encoded := `"` + hex.EncodeToString(chain.SignTx(network.genesis.Hash(), &tx, network.faucet.Sign)) + `"`
	single, path := `{"transaction":`+encoded+`}`, "/transactions/"+tx.ID().String()
	network.eventually("PUT is refused", func() bool { return network.refusesAsIsolated(2, http.MethodPut, path, single) })
	network.follows(2, 0)

	if !network.refusesAsIsolated(2, http.MethodPost, "/transaction/create", single) {
		t.Error("POST is not refused")
	}
	if !network.refusesAsIsolated(2, http.MethodPost, "/transaction/batch", single) {
		t.Error("a batch is not refused")
	}
	acceptedEarly := network.status(2).Mempool.Transactions > 0
	if acceptedEarly && !network.refusesAsIsolated(2, http.MethodGet, path+"?wait=final&timeout=1s", "") {
		t.Error("a client that waits is not told why the transaction is not final")
	}

	network.list(0, 1, 2)
	network.eventually("PUT is accepted", func() bool { return !network.refusesAsIsolated(2, http.MethodPut, path, single) })
	network.commit(2, network.faucet, network.oneUnit())
}

func TestAPrivateValidatorKeepsAPaymentThroughAHaltAndSaysWhy(t *testing.T) {
	t.Parallel()
	network := newPrivateNet(t, 2, 0, nil)
	network.run(0)

	wait := network.offer(0, network.faucet, network.oneUnit())
	mustContain(t, network.ask(0).WhyPending(t.Context(), chain.Hash{}), "hears a quorum")

	network.run(1)
	wait()
}
