package client

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	_ "github.com/posnet/posnet/hack/testing/cleanenv"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

// halfHanging is a network whose first node never answers. The second one finds a ticket unused, knows an asset, and
// reports every transaction as final.
type halfHanging struct{ tx chain.SignedTx }

func (n *halfHanging) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.URL.Host == "first" {
		<-r.Context().Done()
		return nil, r.Context().Err()
	}

	var answer any
	switch {
	case r.Method == http.MethodPut:
		var batch api.PutBatchRequest
		if err := json.NewDecoder(r.Body).Decode(&batch); err != nil {
			return nil, err
		}
		final := api.BatchOutcome{Id: new(n.tx.Tx.ID()), Status: api.OutcomeFinal, Height: 1}
		answer = api.BatchOutcomes{Height: 1, Outcomes: slices.Repeat([]api.BatchOutcome{final}, len(batch.Transactions))}
	case strings.HasSuffix(r.URL.Path, "/tickets"):
		answer = map[string]any{"account": map[string]any{"address": n.tx.Tx.From, "protocol": 4}, "unused": []uint64{n.tx.Tx.Nonce}}
	default:
		answer = map[string]any{"asset": "EURB.8.0"}
	}

	body, err := json.Marshal(answer)
	header := http.Header{api.HeaderGenesisHash: {chain.Hash{1}.String()}, api.HeaderLosses: {"0"}}
	return &http.Response{StatusCode: http.StatusOK, Header: header, Body: io.NopCloser(strings.NewReader(string(body)))}, err
}

func TestEachCallReachesTheSecondNodeWhateverTimeTheOthersHave(t *testing.T) {
	t.Parallel()
	tx := chain.SignedTx{Tx: chain.Tx{Kind: chain.TxTransfer, From: chain.Address{1}, Nonce: chain.FirstTicket}}

	// A call that is told to go alone has all its time, and succeeds as it always has.
	for name, succeeds := range map[string]func(context.Context, *sharing, *assetNames) bool{
		"a read": func(ctx context.Context, s *sharing, _ *assetNames) bool {
			goesAlone := !s.admits(ctx)
			shown, _ := s.read(ctx, tx.Tx.From, []uint64{tx.Tx.Nonce})
			return goesAlone || shown.account != nil
		},
		"a submission": func(ctx context.Context, s *sharing, _ *assetNames) bool {
			turn, _ := s.submit(ctx, chain.Encode(&tx), false)
			defer turn.End()
			time.Sleep(time.Millisecond)
			return turn.Alone || turn.Result.Status == api.OutcomeFinal
		},
		"an asset": func(ctx context.Context, _ *sharing, names *assetNames) bool {
			return names.confirm(ctx, "EURB.8.0") == nil
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			options := client.Options{Isolated: true, HTTP: &http.Client{Transport: &halfHanging{tx}}}
			nodes, err := options.NewFailover("first", "second")
			if err != nil {
				t.Fatal(err)
			}
			s, names := newSharing(nodes.TryingUntilDone), newAssetNames(nodes.TryingUntilDone)

			var calls sync.WaitGroup
			for timeout := time.Minute; timeout > 50*time.Millisecond; timeout -= timeout / 20 {
				calls.Go(func() {
					ctx, cancel := context.WithTimeout(t.Context(), timeout)
					defer cancel()
					if !succeeds(ctx, s, names) {
						t.Errorf("%s with %s has failed", name, timeout)
					}
				})
			}
			calls.Wait()
			time.Sleep(time.Minute) // in fake time, for the request that asks the first node for its status
		})
	}
}
