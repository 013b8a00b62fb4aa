package client_test

import (
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

// untilOff is a node whose machine is switched off later.
func untilOff(isOff *atomic.Bool, b behaviour) behaviour {
	return func(r *http.Request) (*http.Response, error) {
		if isOff.Load() {
			return switchedOff(r)
		}
		return b(r)
	}
}

// butForStatus is a healthy node that gives all other requests to b.
func butForStatus(b behaviour) behaviour {
	return func(r *http.Request) (*http.Response, error) {
		if strings.HasSuffix(r.URL.Path, "/status") {
			return healthy(r)
		}
		return b(r)
	}
}

func (p *nodePair) readOfAssetTakes(want time.Duration) {
	p.t.Helper()
	began := time.Now()
	_, err := p.Asset(p.t.Context(), "EURB.1.0", false)
	if got := time.Since(began); got != want || client.Code(err) != api.CodeAssetNotFound {
		p.t.Errorf("got %v after %s, want asset_not_found after %s", err, got, want)
	}
}

func TestASilentNodeCostsASecondOnceWhereverItIsListed(t *testing.T) {
	t.Parallel()
	for position := range 2 {
		var isOff atomic.Bool
		lacking := butForStatus(refusing(api.CodeAssetNotFound))
		nodes := []behaviour{lacking, lacking}
		nodes[position] = untilOff(&isOff, lacking)

		withNodePair(t, nodes[0], nodes[1], func(p *nodePair) {
			p.surveyTakes(0)
			isOff.Store(true)
			p.readOfAssetTakes(1050 * time.Millisecond)
			p.readOfAssetTakes(0)
			p.hasWarned(1, "has not answered in time")
		})
	}
}

func TestASilentNodeIsAwaitedOnlyIfItMayHaveBlocksThatTheOtherHasPruned(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		code, details string
		waits         bool
	}{
		{api.CodeTxNotFound, `{"firstHeight":1}`, false},
		{api.CodeBlockNotFound, `{"firstHeight":1}`, false},
		{api.CodeBlockNotFound, `{"height":6}`, false},
		{api.CodeTxNotFound, `{"firstHeight":9}`, true},
		{api.CodeTxNotFound, `{}`, true},
		{api.CodeBlockNotFound, `{"firstHeight":9}`, true},
		{api.CodePruned, `{"firstHeight":9}`, true},
	} {
		for position := range 2 {
			var isOff atomic.Bool
			body := fmt.Sprintf(`{"error":{"code":%q,"message":"no","details":%s}}`, tc.code, tc.details)
			lacking := butForStatus(node(api.StatusOf(tc.code), body))
			nodes := []behaviour{lacking, lacking}
			nodes[position] = untilOff(&isOff, lacking)

			withNodePair(t, nodes[0], nodes[1], func(p *nodePair) {
				p.surveyTakes(0)
				isOff.Store(true)
				p.CallTimeout = time.Minute

				for _, want := range []time.Duration{1050 * time.Millisecond, 0} {
					code, began := tc.code, time.Now()
					if tc.waits {
						code, want = "", p.CallTimeout
					}
					_, err := p.Block(p.t.Context(), "7")
					if got := time.Since(began); got != want || err == nil || client.Code(err) != code {
						p.t.Errorf("%s: got %v after %s, want the code %q after %s", body, err, got, code, want)
					}
				}
			})
		}
	}
}

func TestALookupOfAPrunedBlockWaitsForNoSilentNode(t *testing.T) {
	t.Parallel()
	withNodePair(t, butForStatus(refusing(api.CodePruned)), switchedOff, func(p *nodePair) {
		for _, want := range []time.Duration{1050 * time.Millisecond, 0} {
			began := time.Now()
			_, err := p.TryingOnce().LookUpBlock(p.t.Context(), 7)
			if got := time.Since(began); got != want || client.Code(err) != api.CodePruned {
				p.t.Errorf("got %v after %s, want pruned after %s", err, got, want)
			}
		}
	})
}

// unsyncedAt7 is a node that has seven blocks, and is behind or cut off.
func unsyncedAt7(b behaviour) behaviour {
	return func(r *http.Request) (*http.Response, error) {
		response, err := b(r)
		response.Header.Set("X-Node-Synced", "false")
		response.Header.Set("X-Final-Height", "7")
		return response, err
	}
}

func TestAnUnsyncedNodeCannotDenyABlockThatARestartingNodeHas(t *testing.T) {
	t.Parallel()
	for _, refusal := range []string{
		`"code":"tx_not_found","details":{"firstHeight":1}`,
		`"code":"block_not_found","details":{"firstHeight":1}`,
		`"code":"block_not_found","details":{"height":7}`,
	} {
		lacking := unsyncedAt7(butForStatus(node(http.StatusNotFound, `{"error":{"message":"no",`+refusal+`}}`)))
		var isBack atomic.Bool
		restarting := func(r *http.Request) (*http.Response, error) {
			if isBack.Load() {
				return healthy(r)
			}
			return down(r)
		}

		withNodePair(t, lacking, restarting, func(p *nodePair) {
			time.AfterFunc(2*time.Second, func() { isBack.Store(true) })
			if _, err := p.Block(p.t.Context(), "9"); err != nil {
				p.t.Errorf("%s: got %v, want the answer of the other node", refusal, err)
			}
		})
	}
}

func TestAFollowerNamesANodeThatItLeavesWhenItReadsTheStatus(t *testing.T) {
	t.Parallel()
	var isCutOff atomic.Bool
	first := func(r *http.Request) (*http.Response, error) {
		if isCutOff.Load() {
			return unsyncedAt7(healthy)(r)
		}
		return healthy(r)
	}

	withNodePair(t, first, healthy, func(p *nodePair) {
		if _, err := p.Events(p.t.Context(), nil, "", 0); err != nil {
			p.t.Fatal(err)
		}
		isCutOff.Store(true)
		if _, err := p.Status(p.t.Context()); err != nil {
			p.t.Fatal(err)
		}
		p.hasWarned(1, "http://first is behind or hears no quorum")
	})
}

func TestAnUnsyncedNodeDeniesAnAssetOnlyIfItHasTheBlockOfItsIssue(t *testing.T) {
	t.Parallel()
	unsynced := unsyncedAt7(butForStatus(refusing(api.CodeAssetNotFound)))
	for asset, want := range map[string]string{"EURB.7.0": api.CodeAssetNotFound, "EURB.8.0": ""} {
		withNodePair(t, unsynced, switchedOff, func(p *nodePair) {
			p.CallTimeout = time.Minute
			if _, err := p.Asset(p.t.Context(), asset, false); err == nil || client.Code(err) != want {
				p.t.Errorf("%s: got %v, want the code %q", asset, err, want)
			}
			if _, err := p.AccountWithAsset(p.t.Context(), chain.Address{1}, asset, false); err == nil || client.Code(err) != want {
				p.t.Errorf("a balance of %s: got %v, want the code %q", asset, err, want)
			}
		})
	}
}

func TestNeitherASlowRequestNorASlowLinkMakesANodeSilent(t *testing.T) {
	t.Parallel()
	slow := delayed(2*time.Second, refusing(api.CodeAssetNotFound))
	for _, first := range []behaviour{butForStatus(slow), delayed(2*time.Second, butForStatus(refusing(api.CodeAssetNotFound)))} {
		withNodePair(t, first, first, func(p *nodePair) {
			p.FindNewest(p.t.Context())
			p.readOfAssetTakes(4 * time.Second)
			p.hasWarned(0, "http://")
		})
	}
}

func TestTheFirstNodeHasItsWholeTimeToNameTheChain(t *testing.T) {
	t.Parallel()
	withNodePair(t, delayed(2*time.Second, healthy), healthy, func(p *nodePair) {
		if _, err := p.Status(p.t.Context()); err != nil || p.NamedByFallback() {
			p.t.Errorf("the second node has named it (error: %v)", err)
		}
	})
}
