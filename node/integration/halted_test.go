package integration

import (
	"fmt"
	"io"
	"net/http"
	"regexp"
	"strconv"
	"testing"
)

// metric is the value of a metric without labels at node i.
func (network *testNet) metric(i int, name string) float64 {
	network.t.Helper()
	var text []byte
	network.eventually("the node serves its metrics", func() bool {
		resp, err := http.Get(fmt.Sprintf("http://127.0.0.1:%d/metrics", network.nodes[i].ports.Private))
		if err != nil {
			network.t.Fatal(err)
		}
		defer resp.Body.Close()
		if text, err = io.ReadAll(resp.Body); err != nil {
			network.t.Fatal(err)
		}
		return resp.StatusCode != http.StatusServiceUnavailable // on a busy machine, a scrape may time out
	})
	found := regexp.MustCompile(`(?m)^` + name + ` (\S+)$`).FindSubmatch(text)
	if found == nil {
		network.t.Fatalf("node %d has no metric %s", i, name)
	}
	value, err := strconv.ParseFloat(string(found[1]), 64)
	if err != nil {
		network.t.Fatal(err)
	}
	return value
}

// Neither an idle chain nor a halted one grows: the metrics distinguish them.
func TestMetricsTellAStalledChainFromAnIdleOne(t *testing.T) {
	t.Parallel()
	network := newTestNet(t, 4, nil)
	for i := range 4 {
		network.start(i)
	}
	network.transfer(0, 1)
	is := func(what string, want map[string]float64) {
		t.Helper()
		network.eventually(what, func() bool {
			for name, value := range want {
				if network.metric(0, name) != value {
					return false
				}
			}
			return true
		})
	}
	is("idle, all there", map[string]float64{
		"posnet_block_due": 0, "posnet_validators_offline": 0, "posnet_fault_tolerant": 1, "posnet_online_stake": 400,
	})
	if at := network.metric(0, "posnet_last_block_timestamp_seconds"); at < float64(network.genesis.Time)/1000 {
		t.Errorf("the last block is of %f, before the genesis", at)
	}

	network.stop(3)
	is("one away: nothing may fail now", map[string]float64{
		"posnet_block_due": 0, "posnet_validators_offline": 1, "posnet_fault_tolerant": 0, "posnet_online_stake": 300,
	})
	var s struct{ FaultTolerant, Idle bool }
	if network.get(0, "status", &s); s.FaultTolerant || !s.Idle {
		t.Errorf("with one of four offline the status is %+v", s)
	}

	network.stop(2)
	height := network.height(0)
	network.submit(0, 2)
	is("half away, a transfer waits", map[string]float64{
		"posnet_block_due": 1, "posnet_validators_offline": 2, "posnet_fault_tolerant": 0, "posnet_chain_height": float64(height),
	})

	network.start(2)
	is("a quorum again", map[string]float64{"posnet_block_due": 0, "posnet_chain_height": float64(height + 1)})
}
