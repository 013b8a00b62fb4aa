package integration

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/node/chain"
)

// probe is the answer of /readyz.
type probe struct {
	status  int
	Reasons []struct{ Code, Message string }
}

func (network *testNet) ready(i int) (p probe) {
	network.t.Helper()
	resp, err := http.Get(fmt.Sprintf("http://127.0.0.1:%d/readyz", network.nodes[i].ports.Private))
	if err != nil {
		network.t.Fatal(err)
	}
	defer resp.Body.Close()
	if err := json.NewDecoder(resp.Body).Decode(&p); err != nil {
		network.t.Fatal(err)
	}
	p.status = resp.StatusCode
	return p
}

// healthCheck returns the status that a cloud load balancer gets from the API.
func (network *testNet) healthCheck(i int) int {
	network.t.Helper()
	request, err := http.NewRequest(http.MethodGet, fmt.Sprintf("http://127.0.0.1:%d/", network.nodes[i].ports.API), http.NoBody)
	if err != nil {
		network.t.Fatal(err)
	}
	request.Header.Set("User-Agent", "GoogleHC/1.0")

	resp, err := http.DefaultClient.Do(request)
	if err != nil {
		network.t.Fatal(err)
	}
	defer resp.Body.Close()
	return resp.StatusCode
}

// self is what a node reports about itself.
type self struct {
	State, Reason, Message, Address string
	Height, Signed                  uint64
	Addresses                       []string
}

func (network *testNet) self(i int) (s self) {
	network.get(i, "node", &s)
	return s
}

func TestANodeIsReadyOnceItHasHeardTheOthersAndStaysSo(t *testing.T) {
	t.Parallel()
	network := newTestNet(t, 4, func(p *chain.Params) { p.MaxIdle = 100 })
	network.start(0)
	p, own := network.ready(0), network.self(0)
	if p.status != http.StatusServiceUnavailable || len(p.Reasons) != 1 || p.Reasons[0].Code != "Listening" || own.Reason != "Listening" || own.Message != p.Reasons[0].Message {
		t.Fatalf("alone: %+v, and GET /node has %+v; want the same reason Listening in both", p, own)
	}
	for _, v := range network.genesis.Validators {
		if named := strings.Contains(own.Message, v.Address.String()); named == (v.Address.String() == own.Address) {
			t.Errorf("names %s, of which the own is %s: %v in %s", v.Address, own.Address, named, own.Message)
		}
	}
	if got := network.healthCheck(0); got != http.StatusServiceUnavailable {
		t.Errorf("alone: a load balancer gets %d, want 503", got)
	}
	network.start(1)
	network.start(2)
	for i := range 3 {
		network.eventually("three of four are ready", func() bool { return network.ready(i).status == http.StatusOK })
	}
	network.eventually("it signs", func() bool { return network.self(0).Signed >= 5 })
	if own := network.self(0); own.Reason != "" || own.Message != "" || len(own.Addresses) != 1 || own.Addresses[0] != "127.0.0.1" {
		t.Errorf("a ready node reports %+v", own)
	}

	network.stop(1)
	network.stop(2)
	if p := network.ready(0); p.status != http.StatusOK {
		t.Errorf("after the others went away: %+v", p)
	}
	if got := network.healthCheck(0); got != http.StatusOK {
		t.Errorf("after the others went away: a load balancer gets %d, want 200", got)
	}
	network.stop(0)
	if err := os.RemoveAll(filepath.Join(network.dirs[0], "db")); err != nil { // it fetches what it had signed
		t.Fatal(err)
	}
	network.start(1)
	has := network.self(1).Height
	network.start(0)
	network.eventually("it has the blocks again", func() bool { return network.self(0).Height >= has })
	if p, own := network.ready(0), network.self(0); has < 4 || p.status == http.StatusOK || own.Signed != 0 {
		t.Errorf("after a start at height %d, with one of three others: %+v, %+v; want it not ready, and no certificate signed since", has, p, own)
	}
}

func TestANodeWhoseSeedIsOfAnotherChainIsNotReadyAndSaysWhy(t *testing.T) {
	t.Parallel()
	other := newTestNet(t, 1, nil)
	other.start(0)
	other.eventually("a single validator waits for no other", func() bool { return other.ready(0).status == http.StatusOK })
	network := newTestNet(t, 2, nil)
	seed := fmt.Sprintf("127.0.0.1:%d", other.nodes[0].ports.API)
	network.tune = func(_ int, cfg *node.Config) { cfg.Peers = []string{seed} }
	network.start(0)
	why := fmt.Sprintf("%s is on chain %.8s, this is %.8s", seed, other.genesis.Hash(), network.genesis.Hash())
	network.eventually("it reports why it has no peer", func() bool {
		p := network.ready(0)
		if p.status == http.StatusOK {
			t.Fatal("it is ready, and knows nothing of its chain")
		}
		return len(p.Reasons) == 1 && strings.Contains(p.Reasons[0].Message, why)
	})
	network.eventually("the API warns", func() bool {
		var s struct {
			Warnings []struct{ Reason, Message string }
		}
		network.get(0, "status", &s)
		return slices.ContainsFunc(s.Warnings, func(w struct{ Reason, Message string }) bool { return w.Reason == "NoPeers" && w.Message == why })
	})
}
