package archivecmd

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/http"
	"net/url"
	"time"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/internal/archive/writer"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/httpapi/connection"
)

// The first time that a node is gone or hangs, the writer waits so long before it asks the others.
const (
	connectTimeout = 2 * time.Second
	answerTimeout  = 10 * time.Second // until the first byte
)

// dialNodes returns a client for each node, because the writer must know which of them has answered.
func dialNodes(remote *cli.Remote) ([]writer.Node, error) {
	if remote.Timeout <= 0 {
		return nil, errors.New("--timeout must be above 0")
	}
	clients, err := remote.Each(newTransport)

	var nodes []writer.Node
	for _, c := range clients {
		nodes = append(nodes, nodeClient{c})
	}
	return nodes, err
}

func newTransport(config *tls.Config) *http.Transport {
	return &http.Transport{
		Proxy:                 connection.NodeProxy,
		DialContext:           (&net.Dialer{Timeout: connectTimeout}).DialContext,
		TLSClientConfig:       config,
		TLSHandshakeTimeout:   answerTimeout,
		ResponseHeaderTimeout: answerTimeout,
		IdleConnTimeout:       30 * time.Second,
	}
}

// nodeClient implements [writer.Node].
type nodeClient struct{ *client.Client }

// RawBlocks alone looks at the error, because the writer calls it first, and again after every failure.
func (n nodeClient) RawBlocks(ctx context.Context, from uint64) ([]byte, error) {
	answer, err := n.Client.RawBlocks(ctx, from)
	if request, ok := errors.AsType[*url.Error](err); ok {
		return nil, request.Err // the writer's message has the address already
	}
	return answer, err
}
