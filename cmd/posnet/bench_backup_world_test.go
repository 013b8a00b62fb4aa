package main

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"filippo.io/age"
	"github.com/minio/minio-go/v7"

	"github.com/posnet/posnet/hack/testing/process"
	"github.com/posnet/posnet/hack/testing/s3test"
	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/internal/archive/bucket"
	"github.com/posnet/posnet/node/archive/progress"
)

// benchPatience is how long one step may take with the largest sizes.
const benchPatience = time.Hour

// benchNet is a chain of the backup's benchmark. It has several archives in the bucket, each with a name.
type benchNet struct {
	*processNet
	bench *backupBench
}

// newNet starts validators that make an empty block after maxIdle.
func (b *backupBench) newNet(t *testing.T, validators int, maxIdle string) *benchNet {
	t.Helper()
	n := &benchNet{processNet: prepareProcessNet(t, t.TempDir(), validators, maxIdle), bench: b}
	n.Start(n.Nodes...)
	for _, node := range n.Nodes {
		n.above(node, 1, patience)
	}
	return n
}

func (n *benchNet) killNodes() {
	for _, node := range n.Nodes {
		node.Kill()
	}
}

func (n *benchNet) nodeURLs() string {
	var urls []string
	for _, node := range n.Nodes {
		urls = append(urls, node.URL())
	}
	return strings.Join(urls, ",")
}

// command prepares a run of posnet that ends with the test at the latest.
func (n *benchNet) command(args ...string) *exec.Cmd {
	cmd := process.Command(n.t.Context(), append([]string{n.Program}, args...)...)
	cmd.Stderr = new(lockedBuffer)
	return cmd
}

// runForJSON runs a command to its end, and decodes its output.
func runForJSON(cmd *exec.Cmd, into any) error {
	cmd.Args = append(cmd.Args, "--output", "json")
	out, err := cmd.Output()
	if err != nil {
		return fmt.Errorf("%s: %w\n%s%s", cmd, err, out, cmd.Stderr)
	}
	return json.Unmarshal(out, into)
}

// benchLoad is the result of `posnet bench load`.
type benchLoad struct {
	TxPerSecond float64
	LastBlock   uint64
}

func (n *benchNet) runLoad(accounts uint64, flags ...string) (result benchLoad, err error) {
	args := []string{"bench", "load", "--target", n.nodeURLs(), "--key-file", n.faucetFile(), "--accounts", fmt.Sprint(accounts)}
	err = runForJSON(n.command(append(args, flags...)...), &result)
	return result, err
}

func (n *benchNet) archiveURL(name string) string { return n.bench.server.URL(name) }

func (n *benchNet) archiveCommand(verb, name string, flags ...string) *exec.Cmd {
	return n.command(append([]string{"archive", verb, n.archiveURL(name), "--genesis-hash", n.hash.String()}, flags...)...)
}

func (n *benchNet) writeCommand(name string, flags ...string) *exec.Cmd {
	flags = append(flags, "--node", n.nodeURLs(), "--recipient", n.bench.identity.Recipient().String())
	return n.archiveCommand("write", name, flags...)
}

func (n *benchNet) readCommand(verb, name string, flags ...string) *exec.Cmd {
	file := filepath.Join(n.Dir, "backup.key")
	mustSucceed(n.t, os.WriteFile(file, []byte(n.bench.identity.String()), 0o600))
	return n.archiveCommand(verb, name, append(flags, "--identity", file)...)
}

// writeOnce stores all blocks that exist.
func (n *benchNet) writeOnce(name string) {
	n.t.Helper()
	cmd := n.writeCommand(name, "--once")
	if err := cmd.Run(); err != nil {
		n.t.Fatalf("%s: %v\n%s", cmd, err, cmd.Stderr)
	}
}

// listObjects returns all objects below a directory of an archive.
func (n *benchNet) listObjects(name, dir string) (objects []minio.ObjectInfo) {
	n.t.Helper()
	options := minio.ListObjectsOptions{Prefix: path.Join(name, n.hash.String(), dir), Recursive: true}
	for object := range n.bench.server.Client.ListObjectsIter(n.t.Context(), s3test.Bucket, options) {
		mustSucceed(n.t, object.Err)
		objects = append(objects, object)
	}
	return objects
}

func (n *benchNet) openArchive(name string) *archive.Archive {
	n.t.Helper()
	objects, err := bucket.Open(n.archiveURL(name), bucket.Options{})
	mustSucceed(n.t, err)

	identity := n.bench.identity
	a, err := archive.New(archive.Config{
		Bucket:  objects,
		Genesis: n.hash,
		Keys:    archive.Keys{Recipients: []age.Recipient{identity.Recipient()}, Identities: []age.Identity{identity}},
	})
	mustSucceed(n.t, err)
	return a
}

// segmentBytes is the size of an archive's blocks, as they are stored.
func (n *benchNet) segmentBytes(name string) (total uint64) {
	n.t.Helper()
	for _, object := range n.listObjects(name, "blocks/") {
		total += uint64(object.Size)
	}
	return total
}

// benchWriter is a running `posnet archive write`.
type benchWriter struct {
	net     *benchNet
	cmd     *exec.Cmd
	address string // of its status
}

func (n *benchNet) startWriter(name string) *benchWriter {
	n.t.Helper()
	w := &benchWriter{net: n, address: process.Loopback(process.Ports(n.t, 1))}
	w.cmd = n.writeCommand(name, "--metrics-address", w.address)
	mustSucceed(n.t, w.cmd.Start())
	n.t.Cleanup(func() {
		w.kill()
		if n.t.Failed() {
			n.t.Logf("the log of the writer of %s:\n%s", name, w.cmd.Stderr)
		}
	})

	n.Until(patience, "the writer answers", func(ctx context.Context) error {
		_, err := w.status(ctx)
		return err
	})
	return w
}

// kill may be called twice.
func (w *benchWriter) kill() {
	_ = w.cmd.Process.Kill()
	_ = w.cmd.Wait()
}

func (w *benchWriter) status(ctx context.Context) (status progress.Status, err error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+w.address+progress.Path, nil)
	if err != nil {
		return status, err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return status, err
	}
	defer response.Body.Close()

	err = json.NewDecoder(response.Body).Decode(&status)
	return status, err
}

// await waits until the archive has a block, and a snapshot of at least another height. A failure of the writer would
// distort every figure, so it ends the test.
func (w *benchWriter) await(height, snapshotHeight uint64) {
	t := w.net.t
	t.Helper()
	w.net.Until(benchPatience, "the archive is complete", func(ctx context.Context) error {
		s, err := w.status(ctx)
		mustSucceed(t, err)
		if s.Failures > 0 {
			t.Fatalf("the writer has failed: %+v", s)
		}
		if s.Height < height || s.SnapshotHeight < snapshotHeight {
			return fmt.Errorf("it has block %d and a snapshot of block %d", s.Height, s.SnapshotHeight)
		}
		return nil
	})
}
