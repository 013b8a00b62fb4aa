package client_test

import (
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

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
