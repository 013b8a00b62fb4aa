package integration

import (
	"encoding/hex"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/chain"
)

func (network *privateNet) request(i int, method, path, body string) (status int, text string) {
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
	return response.StatusCode, string(answer)
}

// refusesAsIsolated reports whether node i answers a request with 503 and the peer id to list.
func (network *privateNet) refusesAsIsolated(i int, method, path, body string) bool {
	network.t.Helper()
	status, text := network.request(i, method, path, body)
	return status == http.StatusServiceUnavailable && strings.Contains(text, network.owners[i].peerID)
}

// firstPayment returns the path and the body for a PUT.
func (network *privateNet) firstPayment() (path, body string) {
	tx := network.oneUnit()
	tx.From, tx.Nonce = network.faucet.Public(), 1
	raw := chain.SignTx(network.genesis.Hash(), &tx, network.faucet.Sign)
	return "/transactions/" + tx.ID().String(), `{"transaction":"` + hex.EncodeToString(raw) + `"}`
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

	path, single := network.firstPayment()
	network.eventually("PUT is refused", func() bool { return network.refusesAsIsolated(2, http.MethodPut, path, single) })
	network.follows(2, 0)

	if !network.refusesAsIsolated(2, http.MethodPost, "/transaction/create", single) {
		t.Error("POST is not refused")
	}
	if !network.refusesAsIsolated(2, http.MethodPost, "/transaction/batch", single) {
		t.Error("a batch is not refused")
	}

	network.list(0, 1, 2)
	network.eventually("PUT is accepted", func() bool { return !network.refusesAsIsolated(2, http.MethodPut, path, single) })
	network.commit(2, network.faucet, network.oneUnit())
}

func TestAPrivateValidatorKeepsAPaymentThroughAHaltAndSaysWhy(t *testing.T) {
	t.Parallel()
	network := newPrivateNet(t, 2, 0, nil)
	network.run(0)

	const why, wait = "only when it hears a quorum", "?wait=final&timeout=1s"
	path, body := network.firstPayment()
	_, answer := network.request(0, http.MethodPost, "/transaction/create"+wait, body)
	mustContain(t, answer, "wait_timeout", why)
	_, answer = network.request(0, http.MethodPut, path+wait, body)
	mustContain(t, answer, "pending", why)
	_, answer = network.request(0, http.MethodGet, path, "")
	mustContain(t, answer, "pending", why)
	mustContain(t, network.ask(0).WhyPending(t.Context(), chain.Hash{}), why)

	network.run(1)
	network.commit(0, network.faucet, network.oneUnit()) // which has the next nonce
}
