package query

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/keys"
)

func TestAGenesisHashDoesNotVouchForTheRecoveryOfANode(t *testing.T) {
	t.Parallel()
	key := func(seed byte) chain.PublicKey { return keys.FromSeed([32]byte{seed}).Public() }
	record := chain.Recovery{
		Genesis: chain.Hash{1}, Height: 8, Parent: chain.Hash{2}, Round: chain.MinRecoveryRound, EmptyUntil: 8, Reason: "made up",
		Members: []chain.RecoveryValidator{
			{Address: chain.Address(key(1)), Keys: chain.ValidatorKeys{Consensus: key(2), VRF: key(3), Peer: key(4)}, Stake: 1},
		},
	}
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var answer any = api.Node{Recovery: &api.RecoveryStatus{Fingerprint: record.Fingerprint()}}
		if strings.HasSuffix(r.URL.Path, "/recovery") {
			answer = api.RecoveryReport{Records: []chain.Recovery{record}}
		}
		w.Header().Set("Content-Type", "application/json")
		w.Header().Set(api.HeaderGenesisHash, record.Genesis.String())
		w.Header().Set(api.HeaderLosses, "0")
		_ = json.NewEncoder(w).Encode(answer)
	}))
	defer node.Close()
	c, err := client.NewFailover(nil, node.URL)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()

	for _, trusted := range []trust{{}, {genesisHash: record.Genesis}} {
		_, err = trusted.readRecoveries(t.Context(), c, 9)
		if err == nil || !strings.Contains(err.Error(), "--recovery") {
			t.Errorf("with %+v: got %v, want an error that asks for --recovery", trusted, err)
		}
	}
}
