package archivecmd

import (
	"context"
	"errors"
	"net"
	"net/http"
	"net/url"
	"os"
	"strings"
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/internal/archive/writer"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

// The first time that a node is gone or hangs, the writer waits so long before it asks the others.
const (
	connectTimeout = 2 * time.Second
	answerTimeout  = 10 * time.Second // until the first byte
)

var errNodeTooOld = errors.New("its release is too old to serve a backup: update it")

// dialNodes returns a client for each node, because the writer must know which of them has answered.
func dialNodes(remote *cli.Remote) ([]writer.Node, error) {
	if remote.Timeout <= 0 {
		return nil, errors.New("--timeout must be above 0")
	}
	h := &http.Client{
		Timeout: remote.Timeout,
		Transport: &http.Transport{
			Proxy:                 http.ProxyFromEnvironment,
			DialContext:           (&net.Dialer{Timeout: connectTimeout}).DialContext,
			TLSHandshakeTimeout:   answerTimeout,
			ResponseHeaderTimeout: answerTimeout,
			IdleConnTimeout:       30 * time.Second,
		},
	}
	clients, err := remote.Each(h)

	var nodes []writer.Node
	for i, c := range clients {
		n := &nodeClient{redial: func() (*client.Client, error) { return client.New(strings.TrimSpace(remote.Nodes[i]), h) }}
		n.client.Store(c)
		nodes = append(nodes, n)
	}
	return nodes, err
}

// nodeClient implements [writer.Node]. It reads the token's file again when the node refuses the token.
type nodeClient struct {
	client atomic.Pointer[client.Client]
	redial func() (*client.Client, error)
}

func (n *nodeClient) Address() string { return n.client.Load().Address() }

func (n *nodeClient) Genesis(ctx context.Context) (*chain.Genesis, []byte, error) {
	return n.client.Load().Genesis(ctx)
}

// RawBlocks alone looks at the error, because the writer calls it first, and again after every failure.
func (n *nodeClient) RawBlocks(ctx context.Context, from uint64) ([]byte, error) {
	answer, err := n.client.Load().RawBlocks(ctx, from)
	if request, ok := errors.AsType[*url.Error](err); ok {
		return nil, request.Err // the writer's message has the address already
	}

	switch client.Code(err) {
	case api.CodeNotFound:
		return nil, errNodeTooOld
	case api.CodeUnauthorized:
		n.renewToken()
	}
	return answer, err
}

func (n *nodeClient) RawState(ctx context.Context, height uint64) ([]byte, error) {
	return n.client.Load().RawState(ctx, height)
}

func (n *nodeClient) RawChunk(ctx context.Context, height, index uint64) ([]byte, error) {
	return n.client.Load().RawChunk(ctx, height, index)
}

func (n *nodeClient) renewToken() {
	info, err := os.Stat(strings.TrimSpace(os.Getenv("POSNET_API_TOKEN_FILE"))) //nolint:gosec // the user names this file
	if err != nil || !info.Mode().IsRegular() {                                 // a pipe can be read only once
		return
	}
	if c, err := n.redial(); err == nil {
		n.client.Store(c)
	}
}
