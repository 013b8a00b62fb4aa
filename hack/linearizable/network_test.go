//go:build linux

package linearizable

import (
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"testing"

	"github.com/posnet/posnet/hack/testing/process"
	"github.com/posnet/posnet/node/chain"
)

// network is four validators, and a balancer that sends each request to a random one, even if that one is down.
type network struct {
	*process.Network
	t   *testing.T
	url string // of the balancer
}

// startNetwork starts a chain on which some accounts have funds, and stops it at the end of the test.
func startNetwork(t *testing.T, program string, funded []chain.Address) *network {
	t.Helper()
	config := process.Config{Program: program, Validators: 4, NodeFlags: []string{"--log-level", "warn"}}
	for _, account := range funded {
		config.GenesisFlags = append(config.GenesisFlags, "--account", account.String()+"=1000000")
	}

	w := &network{Network: process.NewNetwork(t, config), t: t}
	w.Start(w.Nodes...)
	w.awaitHealthy()
	w.startBalancer()
	return w
}

// awaitHealthy waits until every node has caught up and hears all validators, so that the chain can lose one.
func (w *network) awaitHealthy() {
	w.t.Helper()
	for _, n := range w.Nodes {
		w.Until(process.Patience, n.Name+" is healthy", func(ctx context.Context) error {
			status, err := n.Client.Status(ctx)
			if err == nil && (status.CatchingUp || status.OnlineStake < status.TotalStake) {
				return fmt.Errorf("its status is %+v", status)
			}
			return err
		})
	}
}

func (w *network) startBalancer() {
	balancer := httptest.NewServer(&httputil.ReverseProxy{
		Rewrite: func(r *httputil.ProxyRequest) {
			chosen := w.Nodes[rand.IntN(len(w.Nodes))]
			r.SetURL(&url.URL{Scheme: "http", Host: chosen.Address()})
		},
		Transport: &http.Transport{MaxIdleConnsPerHost: 32},
		ErrorLog:  slog.NewLogLogger(slog.DiscardHandler, slog.LevelError), // nodes are down on purpose
	})
	w.t.Cleanup(balancer.Close)
	w.url = balancer.URL
}
