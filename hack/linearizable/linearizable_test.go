//go:build linux

package linearizable

import (
	"context"
	"fmt"
	"os"
	"sync"
	"testing"

	"github.com/posnet/posnet/client"
	_ "github.com/posnet/posnet/hack/testing/cleanenv"
	"github.com/posnet/posnet/hack/testing/process"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

// operationsPerPhase is how many transfers, and how many reads, each workload completes during each fault and after it.
// Phases end by this count and not by the clock, so a slow machine tests as much as a fast one.
const operationsPerPhase = 8

func TestTransfersAndReadsBehindABalancerAreLinearizable(t *testing.T) {
	program := os.Getenv("POSNET")
	if testing.Short() || program == "" {
		t.Skip("it runs with hack/scripts/gotest.sh linearizable")
	}

	senders := make([]keys.PrivateKey, 4*writersPerWorkload)
	funded := make([]chain.Address, len(senders))
	for i := range senders {
		senders[i] = keys.FromSeed([keys.SeedSize]byte{1, byte(i)})
		funded[i] = senders[i].Public()
	}
	network := startNetwork(t, program, funded)
	workloads := newWorkloads(t, network)

	var running sync.WaitGroup
	stopping := make(chan struct{})
	t.Cleanup(running.Wait) // after a fatal error, the test's context ends the calls
	for i, w := range workloads {
		w.account = keys.FromSeed([keys.SeedSize]byte{2, byte(i)}).Public()
		w.run(t, &running, senders[i*writersPerWorkload:][:writersPerWorkload], stopping)
	}
	phases := disturb(t, network, workloads)
	close(stopping)
	running.Wait()

	for _, w := range workloads {
		if err := w.read(t.Context(), 0); err != nil { // it must show every transfer exactly once
			t.Fatal(err)
		}
		check(t, w, phases*operationsPerPhase)
	}
}

func newWorkloads(t *testing.T, network *network) []*workload {
	t.Helper()
	url := network.url
	connect := func() (reader goReader) {
		network.Until(process.Patience, "the client connects", func(ctx context.Context) (err error) {
			reader.net, err = client.Connect(ctx, url)
			return err
		})
		t.Cleanup(reader.net.Close)
		return reader
	}

	// Each workload has a client of its own, so that it does not profit from the heights that another has seen.
	paying := connect()
	genesis := paying.net.Genesis()
	return []*workload{
		{name: "Pay", caller: &payer{goReader: paying}},
		{name: "Submit and WaitFinal", caller: &submitter{goReader: connect(), t: t}},
		{name: "HTTP with minHeight", caller: &plainHTTP{url: url, genesis: genesis, sendsMinHeight: true}},
		{name: "HTTP without minHeight", caller: &plainHTTP{url: url, genesis: genesis}, isControl: true},
	}
}

// disturb kills each node and pauses each node, one at a time. It returns the number of phases.
func disturb(t *testing.T, w *network, workloads []*workload) (phases int) {
	t.Helper()
	kill := func(n *process.Node) error {
		n.Kill()
		return nil
	}
	faults := []struct {
		name       string
		begin, end func(*process.Node) error
	}{
		{"killed", kill, (*process.Node).Start},
		{"paused", (*process.Node).Pause, (*process.Node).Resume},
	}

	for _, n := range w.Nodes {
		for _, fault := range faults {
			if err := fault.begin(n); err != nil {
				t.Fatal(err)
			}
			awaitProgress(t, w, workloads, "while "+n.Name+" is "+fault.name)
			if err := fault.end(n); err != nil {
				t.Fatal(err)
			}
			awaitProgress(t, w, workloads, "after "+n.Name+" was "+fault.name)
			w.awaitHealthy()
			phases += 2
		}
	}
	return phases
}

// awaitProgress waits until every workload has completed the operations of one more phase.
func awaitProgress(t *testing.T, network *network, workloads []*workload, when string) {
	t.Helper()
	before := make([]counts, len(workloads))
	for i, w := range workloads {
		before[i] = count(w.history.snapshot())
	}

	network.Until(process.Patience, "callers make progress "+when, func(context.Context) error {
		for i, w := range workloads {
			now := count(w.history.snapshot())
			transfers := now.transfers - before[i].transfers
			reads := now.ownReads - before[i].ownReads
			if min(transfers, reads) < operationsPerPhase {
				return fmt.Errorf("%s completed %d transfers and %d reads after them", w.name, transfers, reads)
			}
		}
		return nil
	})
}

// check judges the history of a workload, which must have at least so many transfers and reads after them.
func check(t *testing.T, w *workload, least int) {
	t.Helper()
	operations := w.history.snapshot()
	n := count(operations)
	linearizable := isLinearizable(operations)
	t.Logf("%s: linearizable: %v; %d transfers, %d reads, %d of %d own transfers missed, %d calls repeated",
		w.name, linearizable, n.transfers, n.reads, n.ownMissed, n.ownReads, w.retries.Load())
	if w.isControl {
		return
	}

	if !linearizable {
		t.Errorf("%s: the history is not linearizable", w.name)
	}
	if min(n.transfers, n.ownReads) < least {
		t.Errorf("%s: too few operations were recorded, want %d of each kind", w.name, least)
	}
	if isLinearizable(withStaleRead(operations)) {
		t.Errorf("%s: the checker accepts this history even with a stale read", w.name)
	}
}
