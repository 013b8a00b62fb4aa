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

	"github.com/posnet/posnet/hack/testing/process"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// poll repeats a check until it succeeds, and otherwise returns its last error.
func poll(check func() error) error {
	return process.Poll(context.Background(), patience, func(context.Context) error { return check() })
}

// node is a `posnet node` process. The suite uses plain HTTP, so that its verdict depends on none of the clients.
type node struct {
	name    string
	dir     string
	flags   []string
	foreign bool   // it belongs to another chain than the payments
	token   string // for the suite's own requests

	running *process.Node // nil before the first start
}

// start runs the node until stop. It tries other ports if another program took one in the meantime.
func (n *node) start() (err error) {
	flags := append([]string{"--log-level", "warn", "--api-rate", "-1", "--private-port", "-1"}, n.flags...)
	for range 3 {
		n.running, err = process.NewNode(posnet, n.dir, flags...)
		if err != nil {
			return err
		}
		err = n.launch()
		if err == nil {
			return nil
		}
		n.stop()
	}
	return fmt.Errorf("start node %s: %w\n%s", n.name, err, n.running.Log())
}

// startAt starts the node, and waits until it has a block.
func (n *node) startAt(height uint64) error {
	if err := n.start(); err != nil {
		return err
	}
	return n.reach(height)
}

func (n *node) launch() error {
	if err := n.running.Start(); err != nil {
		return err
	}

	var crash error
	err := poll(func() error {
		_, err := n.ask(http.MethodGet, "/ping", nil)
		crash = n.running.Crashed()
		if crash == nil {
			return err
		}
		return nil
	})
	return errors.Join(crash, err)
}

func (n *node) stop() {
	if n.running != nil {
		n.running.Kill()
	}
}

var nodeHTTP = &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 64, DisableCompression: true}}

// exchange sends one request.
func (n *node) exchange(ctx context.Context, method, uri string, header http.Header, body []byte) (*answer, error) {
	r, err := http.NewRequestWithContext(ctx, method, n.running.URL()+uri, bytes.NewReader(body))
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
