package main

import (
	"fmt"
	"net/http"
	"net/http/httputil"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/process"
	"github.com/posnet/posnet/hack/testing/proxytest"
)

// idleSegmentBlocks is how many empty blocks share a segment by default: one every ten seconds for five minutes.
const idleSegmentBlocks = 30

// distantRequest is the time that a request to a bucket in a cloud takes.
const distantRequest = 30 * time.Millisecond

// measureFullBlocks uses one validator, because four on the same cores do not fill their blocks.
func (b *backupBench) measureFullBlocks(t *testing.T) {
	n := b.newNet(t, 1, "10s")
	transfers := benchSize(t, "TRANSFERS")
	_, err := n.runLoad(max(transfers/10, 2), "--transfers", fmt.Sprint(transfers), "--in-flight", "20000", "--streams", "6",
		"--warmup", "0s", "--duration", "1h")
	mustSucceed(t, err)
	n.writeOnce("full")
	n.killNodes()

	peer, content := n.startPeer("full")
	b.row("chain of full blocks", fmt.Sprintf("%d transfers in %d blocks", content.Transactions, content.Height))
	n.compareReaders("full", peer, content.Height, content.Transactions, "tx/s")
}

func (b *backupBench) measureEmptyBlocks(t *testing.T) {
	n := b.newNet(t, 4, "1ms")
	n.above(n.Nodes[0], benchSize(t, "EMPTY_BLOCKS"), benchPatience)
	n.writeOnce("hurried")
	n.killNodes()
	n.splitSegments("hurried", "empty", idleSegmentBlocks)
	n.splitSegments("hurried", "small", 1)

	peer, content := n.startPeer("empty")
	b.row("chain of empty blocks", fmt.Sprint(content.Height, " blocks"))
	n.compareReaders("empty", peer, content.Height, content.Height, "blocks/s")
	b.row("  archive per empty block", fmt.Sprint(n.segmentBytes("empty")/content.Height, " bytes"))
	n.compareDistances("small", content.Height)
}

// compareDistances restores through a proxy that delays each request, and through one that does not.
func (n *benchNet) compareDistances(name string, height uint64) {
	transport := &http.Transport{MaxIdleConnsPerHost: 256}
	defer transport.CloseIdleConnections()
	restore := func(delay time.Duration) float64 {
		hold := func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
			pause(r.Context(), delay)
			forward.ServeHTTP(w, r)
		}
		proxy := proxytest.Start(n.t, n.bench.server.Endpoint, hold, func(p *httputil.ReverseProxy) { p.Transport = transport })
		cmd := n.readCommand("restore", name, "--data-dir", n.t.TempDir(), "--min-height", fmt.Sprint(height))
		cmd.Env = append(cmd.Env, "AWS_ENDPOINT_URL="+proxy)

		began := time.Now()
		mustSucceed(n.t, runForJSON(cmd, new(archiveContent)))
		return float64(height) / time.Since(began).Seconds()
	}

	var near, far []float64
	for range benchSize(n.t, "ROUNDS") {
		near, far = append(near, restore(0)), append(far, restore(distantRequest))
	}
	n.bench.row("  restore of one block in each segment", fmt.Sprintf("%.0f blocks/s", medianOf(near)))
	n.bench.row(fmt.Sprintf("    with %s for each request", distantRequest),
		fmt.Sprintf("%.2f times the speed", medianOf(far)/medianOf(near)))
}

// splitSegments copies the blocks of an archive into objects with so many blocks.
func (n *benchNet) splitSegments(from, to string, size int) {
	ctx := n.t.Context()
	source, target := n.openArchive(from), n.openArchive(to)
	mustSucceed(n.t, target.WriteGenesis(ctx, n.Genesis))

	for segment, err := range source.Segments(ctx, 1) {
		mustSucceed(n.t, err)
		content, err := source.ReadSegment(ctx, segment)
		mustSucceed(n.t, err)
		for blocks := range slices.Chunk(content.Blocks, size) {
			_, err := target.WriteSegment(ctx, blocks, false)
			mustSucceed(n.t, err)
		}
	}
}

// archiveContent is what verify and restore report.
type archiveContent struct{ Height, Transactions uint64 }

// startPeer starts a node that has exactly the blocks of an archive, and makes no others.
func (n *benchNet) startPeer(name string) (*process.Node, archiveContent) {
	peer := n.Add("peer", "--history=false")
	var content archiveContent
	mustSucceed(n.t, runForJSON(n.readCommand("restore", name, "--data-dir", peer.Dir), &content))
	n.Start(peer)
	n.above(peer, content.Height, patience)
	return peer, content
}

// readerCost is what one way of executing a chain took, in seconds.
type readerCost struct{ wall, cpu float64 }

// compareReaders reports speeds in a unit, of which the chain has an amount.
func (n *benchNet) compareReaders(name string, peer *process.Node, height, amount uint64, unit string) {
	var node, restore, verify []readerCost
	for round := range benchSize(n.t, "ROUNDS") {
		dir := filepath.Join(n.Dir, "restored")
		restore = append(restore, n.timeReader("restore", name, height, "--data-dir", dir))
		mustSucceed(n.t, os.RemoveAll(dir))
		node = append(node, n.timeNewNode(fmt.Sprint("new", round), peer, height))
		verify = append(verify, n.timeReader("verify", name, height))
	}

	describe := func(costs []readerCost) (speed, ratio string) {
		var walls, cpus, ratios []float64
		for round, c := range costs {
			walls = append(walls, c.wall)
			cpus = append(cpus, c.cpu)
			ratios = append(ratios, node[round].wall/c.wall)
		}
		speed = fmt.Sprintf("%.0f %s; %.2f s of CPU", float64(amount)/medianOf(walls), unit, medianOf(cpus))
		ratio = fmt.Sprintf("%.2f times (%.2f to %.2f)", medianOf(ratios), slices.Min(ratios), slices.Max(ratios))
		return speed, ratio
	}
	report := func(verb string, costs []readerCost) {
		speed, ratio := describe(costs)
		n.bench.row("  "+verb, speed)
		n.bench.row("    compared with the new node", ratio)
	}

	speed, _ := describe(node)
	n.bench.row("  a new node catches up", speed)
	report("restore", restore)
	report("verify", verify)
}

// timeReader times the whole process.
func (n *benchNet) timeReader(verb, name string, height uint64, flags ...string) readerCost {
	cmd := n.readCommand(verb, name, append(flags, "--min-height", fmt.Sprint(height))...)
	began := time.Now()
	mustSucceed(n.t, runForJSON(cmd, new(archiveContent)))
	wall := time.Since(began)

	cpu := cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	return readerCost{wall: wall.Seconds(), cpu: cpu.Seconds()}
}

// timeNewNode favours the node: it builds no account history, which restore does not either, and its time begins when
// it has executed a block.
func (n *benchNet) timeNewNode(name string, peer *process.Node, height uint64) readerCost {
	node := n.Add(name, "--history=false")
	node.AddPeers(peer)
	n.Start(node)

	n.above(node, 1, patience)
	began := time.Now()
	n.above(node, height, benchPatience)
	wall := time.Since(began)

	cpu := metric(n.t, node.PrivateAddress(), "process_cpu_seconds_total")
	node.Kill()
	mustSucceed(n.t, os.RemoveAll(node.Dir))
	return readerCost{wall: wall.Seconds(), cpu: cpu}
}
