//go:build unix

package conformance

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// command prepares a process that is free of the user's settings, and that is killed with its children when ctx ends.
func command(ctx context.Context, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, args[0], args[1:]...)
	cmd.Env = slices.DeleteFunc(os.Environ(), func(v string) bool {
		name, _, _ := strings.Cut(strings.ToUpper(v), "=")
		slowsStart := name == "NODE_EXTRA_CA_CERTS" // no test uses TLS
		return strings.HasPrefix(name, "POSNET_") || strings.HasSuffix(name, "_PROXY") || slowsStart
	})
	cmd.SysProcAttr = ownGroup()
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	cmd.WaitDelay = time.Second // a child of another group may hold the output open
	return cmd
}

// runPosnet runs a command that prepares a test.
func runPosnet(args ...string) error {
	out, err := command(context.Background(), append([]string{posnet}, args...)...).CombinedOutput()
	if err != nil {
		return fmt.Errorf("posnet %s: %w: %s", args[0], err, out)
	}
	return nil
}

// poll repeats a check until it succeeds, and otherwise returns its last error.
func poll(check func() error) error {
	deadline := time.Now().Add(patience)
	tick := time.NewTicker(40 * time.Millisecond)
	defer tick.Stop()
	for {
		err := check()
		if err == nil || time.Now().After(deadline) {
			return err
		}
		<-tick.C
	}
}

// node is a `posnet node` process. The suite uses plain HTTP, so that its verdict depends on none of the clients.
type node struct {
	name    string
	dir     string
	flags   []string
	foreign bool   // it belongs to another chain than the payments
	token   string // for the suite's own requests

	address string // of the API
	kill    func()
	exited  chan struct{}
}

// start runs the node until stop. It tries other ports if another program took one in the meantime.
func (n *node) start() (err error) {
	for range 3 {
		if err = n.launch(); err == nil {
			return nil
		}
		n.stop()
	}
	log, _ := os.ReadFile(n.dir + ".log")
	return fmt.Errorf("start node %s: %w\n%s", n.name, err, log)
}

func (n *node) launch() error {
	apiPort, apiErr := freePort()
	peerPort, peerErr := freePort()
	log, logErr := os.Create(n.dir + ".log")
	if err := errors.Join(apiErr, peerErr, logErr); err != nil {
		return err
	}
	defer log.Close()

	ctx, kill := context.WithCancel(context.Background())
	cmd := command(ctx, append([]string{
		posnet, "node", "--data-dir", n.dir, "--ip", "127.0.0.1", "--log-level", "warn", "--api-rate", "-1",
		"--api-port", strconv.Itoa(apiPort), "--node-port", strconv.Itoa(peerPort), "--private-port", "-1",
	}, n.flags...)...)
	cmd.Stdout = log
	cmd.Stderr = log
	if err := cmd.Start(); err != nil {
		kill()
		return err
	}

	exited := make(chan struct{})
	n.address = loopback(apiPort)
	n.kill = kill
	n.exited = exited
	go func() {
		defer close(exited)
		_ = cmd.Wait()
	}()

	err := poll(func() error {
		if isClosed(exited) {
			return nil
		}
		_, err := n.ask(http.MethodGet, "/ping", nil)
		return err
	})
	if isClosed(exited) {
		return errors.New("it exited")
	}
	return err
}

func (n *node) stop() {
	if n.kill != nil {
		n.kill()
		<-n.exited
	}
}

var nodeHTTP = &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 64, DisableCompression: true}}

// exchange sends one request.
func (n *node) exchange(ctx context.Context, method, uri string, header http.Header, body []byte) (*answer, error) {
	r, err := http.NewRequestWithContext(ctx, method, "http://"+n.address+uri, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	r.Header = header

	response, err := nodeHTTP.Do(r)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	content, err := io.ReadAll(response.Body)
	return &answer{status: response.StatusCode, header: response.Header, body: content}, err
}

// ask sends a request of the suite itself.
func (n *node) ask(method, path string, body []byte) (*answer, error) {
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	header := http.Header{"Content-Type": {"application/json"}}
	if n.token != "" {
		header.Set("Authorization", "Bearer "+n.token)
	}
	return n.exchange(ctx, method, apiPath+path, header, body)
}

func (n *node) get(path string, into any) error {
	return poll(func() error { // an overloaded node may answer 503 or 504
		a, err := n.ask(http.MethodGet, path, nil)
		if err != nil {
			return err
		}
		return a.decode(into)
	})
}

// put submits a transaction without waiting.
func (n *node) put(tx *chain.SignedTx) (*answer, error) {
	body := fmt.Appendf(nil, `{"transaction":"%x"}`, chain.Encode(tx))
	return n.ask(http.MethodPut, "/transactions/"+tx.Tx.ID().String(), body)
}

// finalise submits a transaction until it is final.
func (n *node) finalise(tx *chain.SignedTx) error {
	return poll(func() error {
		a, err := n.put(tx)
		if err != nil {
			return err
		}
		if a.verdict() != "final" {
			return fmt.Errorf("nonce %d at node %s: %s", tx.Tx.Nonce, n.name, a.body)
		}
		return nil
	})
}

func (n *node) status() (status api.Status, err error) {
	err = n.get("/status", &status)
	return status, err
}

// reach waits until the node has a block.
func (n *node) reach(height uint64) error {
	return poll(func() error {
		status, err := n.status()
		if err == nil && status.Height < height {
			return fmt.Errorf("node %s is at height %d, want %d", n.name, status.Height, height)
		}
		return err
	})
}

func (a *answer) decode(into any) error {
	if a.status != http.StatusOK {
		return fmt.Errorf("status %d: %s", a.status, a.body)
	}
	return json.Unmarshal(a.body, into)
}
