package archivecmd

import (
	"errors"
	"net"
	"net/http"
	"time"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/internal/archive/writer"
)

// While the writer waits for a node that is gone or hangs, it fetches nothing from the others.
const (
	connectTimeout = 2 * time.Second
	answerTimeout  = 10 * time.Second // until the first byte
)

// dialNodes returns a client for each node, because the writer must know which of them has answered.
func dialNodes(remote *cli.Remote) ([]writer.Node, error) {
	if remote.Timeout <= 0 {
		return nil, errors.New("--timeout must be above 0")
	}
	clients, err := remote.Each(&http.Client{
		Timeout: remote.Timeout,
		Transport: &http.Transport{
			Proxy:                 http.ProxyFromEnvironment,
			DialContext:           (&net.Dialer{Timeout: connectTimeout}).DialContext,
			TLSHandshakeTimeout:   answerTimeout,
			ResponseHeaderTimeout: answerTimeout,
			IdleConnTimeout:       30 * time.Second,
		},
	})

	var nodes []writer.Node
	for _, c := range clients {
		nodes = append(nodes, c)
	}
	return nodes, err
}
