package main

import (
	"context"
	"crypto/rand"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"filippo.io/age"

	"github.com/posnet/posnet/hack/testing/process"
	"github.com/posnet/posnet/hack/testing/proxytest"
	"github.com/posnet/posnet/hack/testing/s3test"
)

// backedUpNet is a private chain of one validator, and a writer that encrypts it into MinIO.
type backedUpNet struct {
	*processNet
	server   *s3test.Server
	identity *age.HybridIdentity
	token    string // has all rights
	readOnly string // the writer's token

	proxy   string        // the URL of a proxy between the writer and the server
	putting chan struct{} // a receiver learns that the writer begins to store an object

	writer      *exec.Cmd // nil: down
	writerEnded chan error
	writerLog   lockedBuffer
}

func newBackedUpNet(t *testing.T) *backedUpNet {
	t.Helper()
	identity, err := age.GenerateHybridIdentity()
	if err != nil {
		t.Fatal(err)
	}
	b := &backedUpNet{server: s3test.New(t), identity: identity, token: rand.Text(), readOnly: rand.Text()}

	dir := t.TempDir()
	tokens := b.token + "\n" + b.readOnly + " backup read-only\n"
	for name, text := range map[string]string{"tokens": tokens, "identity": identity.String()} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	b.processNet = newProcessNet(t, dir, 1, "--private-chain", "--api-token-file", filepath.Join(dir, "tokens"))
	b.Nodes[0].Client.Token = b.token

	b.startProxy()
	t.Cleanup(func() {
		b.killWriter()
		if t.Failed() {
			t.Logf("the writer said:\n%s", b.writerLog.String())
		}
	})
	return b
}

func (b *backedUpNet) startProxy() {
	b.putting = make(chan struct{})
	b.proxy = proxytest.Start(b.t, b.server.Endpoint, func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
		if r.Method == http.MethodPut {
			select {
			case b.putting <- struct{}{}:
			default:
			}
		}
		forward.ServeHTTP(w, r)
	}, proxytest.DropOnError())
}

// command prepares a subcommand of posnet archive.
func (b *backedUpNet) command(verb string, flags ...string) *exec.Cmd {
	args := []string{b.Program, "archive", verb, b.server.URL("web"), "--genesis-hash", b.hash.String()}
	cmd := process.Command(b.t.Context(), append(args, flags...)...)
	cmd.Env = append(cmd.Env, b.server.Env()...)
	return cmd
}

// read runs a subcommand that needs the identity, and must succeed.
func (b *backedUpNet) read(verb string, flags ...string) {
	b.t.Helper()
	out, err := b.command(verb, append(flags, "--identity", filepath.Join(b.Dir, "identity"))...).CombinedOutput()
	b.t.Logf("posnet archive %s:\n%s", verb, out)
	if err != nil {
		b.t.Fatal(err)
	}
}

func (b *backedUpNet) progressFile() string { return filepath.Join(b.Dir, "archived") }

func (b *backedUpNet) startWriter() {
	b.t.Helper()
	cmd := b.command("write", "--node", b.Nodes[0].URL(), "--recipient", b.identity.Recipient().String(),
		"--progress-file", b.progressFile())
	cmd.Env = append(cmd.Env, "AWS_ENDPOINT_URL="+b.proxy, "POSNET_API_TOKEN="+b.readOnly)
	cmd.Stderr = &b.writerLog
	if err := cmd.Start(); err != nil {
		b.t.Fatalf("start the writer: %v", err)
	}

	ended := make(chan error, 1)
	go func() { ended <- cmd.Wait() }()
	b.writer = cmd
	b.writerEnded = ended
}

func (b *backedUpNet) killWriter() {
	if b.writer == nil {
		return
	}
	_ = b.writer.Process.Kill() // fails only if it has exited
	<-b.writerEnded
	b.writer = nil
}

func (b *backedUpNet) checkWriter() {
	b.t.Helper()
	select {
	case err := <-b.writerEnded:
		b.writer = nil
		b.t.Fatalf("the writer ended by itself: %v", err)
	default:
	}
}

// awaitPut returns while the writer stores an object.
func (b *backedUpNet) awaitPut() {
	b.t.Helper()
	select {
	case <-b.putting:
	case <-time.After(patience):
		b.t.Fatal("the writer stores nothing")
	}
}

// storedHeight is the last block that the writer has reported as stored, which nodes would prune up to.
func (b *backedUpNet) storedHeight() (height uint64) {
	text, _ := os.ReadFile(b.progressFile())
	_, _ = fmt.Sscanf(string(text), "%d", &height)
	return height
}

func (b *backedUpNet) awaitStored(height uint64) {
	b.t.Helper()
	b.Until(patience, fmt.Sprintf("block %d is stored", height), func(context.Context) error {
		b.checkWriter()
		if stored := b.storedHeight(); stored < height {
			return fmt.Errorf("the archive ends at block %d", stored)
		}
		return nil
	})
}
