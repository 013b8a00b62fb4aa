package withnode_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/client"
)

// clientWithAnswer returns a client that gets the same body for every request, without a connection.
func clientWithAnswer(t *testing.T, body string) *client.Client {
	t.Helper()
	c, err := client.New("http://127.0.0.1:1", &http.Client{Transport: &liar{status: http.StatusOK, body: []byte(body)}})
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestAContradictoryAnswerIsNoStateOfATicket(t *testing.T) {
	t.Parallel()
	account := chain.Address(httpapitest.Key(1).Public())
	record := fmt.Sprintf(`,"usedBy":{"id":"%s","height":2}`, chain.Hash{1})

	for status, valid := range map[string]bool{
		`"unused"`: true, `"used"` + record: true,
		`"unused"` + record: false, `"used"`: false, `"used","usedBy":{}`: false, `"pending"`: false, `""`: false,
	} {
		c := clientWithAnswer(t, fmt.Sprintf(`{"account":"%s","ticket":%d,"status":%s}`, account, chain.FirstTicket, status))
		if _, err := c.Ticket(t.Context(), account, chain.FirstTicket, false); (err == nil) != valid {
			t.Errorf("%s: got %v, want valid: %t", status, err, valid)
		}
		if _, err := c.Ticket(t.Context(), account, chain.LastTicket, false); err == nil {
			t.Errorf("%s counts for another ticket", status)
		}
	}
}

func TestAContradictoryAnswerIsNoOutcomeOfATicket(t *testing.T) {
	t.Parallel()
	key := httpapitest.Key(1)
	tx := chain.Tx{Kind: chain.TxTransfer, From: key.Public(), To: key.Public(), Nonce: chain.FirstTicket, Amount: 1, ValidUntil: 9}
	raw := chain.SignTx(chain.Hash{}, &tx, key.Sign)
	own := fmt.Sprintf(`,"usedBy":{"id":"%s","height":2}`, tx.ID())
	other := fmt.Sprintf(`,"usedBy":{"id":"%s","height":2}`, chain.Hash{1})

	for status, valid := range map[string]bool{
		`"final"` + own: true, `"replaced"` + other: true,
		`"final"` + other: false, `"replaced"` + own: false, `"replaced"`: false,
		`"replaced","payAgain":true` + other: false, `"expired","payAgain":true` + own: false,
	} {
		c := clientWithAnswer(t, fmt.Sprintf(`{"id":"%s","height":3,"status":%s}`, tx.ID(), status))
		if _, err := c.Put(t.Context(), raw, 0); (err == nil) != valid {
			t.Errorf("%s: got %v, want valid: %t", status, err, valid)
		}
	}
}

func TestAnotherAssetOrImpossibleDecimalsAreAnError(t *testing.T) {
	t.Parallel()
	for body, valid := range map[string]bool{
		`{"asset":"EURB.3.0","decimals":12}`: true,
		`{"asset":"EURB.3.0","decimals":13}`: false,
		`{"asset":"EURB.3.0","decimals":-1}`: false,
		`{"asset":"EURB.10.0","decimals":2}`: false,
	} {
		if _, err := clientWithAnswer(t, body).Asset(t.Context(), "EURB.3.0", false); (err == nil) != valid {
			t.Errorf("%s: got %v, want valid: %t", body, err, valid)
		}
	}
}
