package cli

import (
	"errors"
	"fmt"
	"net"
	"net/url"
	"strings"
	"syscall"

	"github.com/posnet/posnet/internal/advice"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

// AskForOldBlocks is the advice for a reader of blocks that its nodes have pruned.
const AskForOldBlocks = advice.AskForOldBlocks

// Advise adds to an error how to fix it, if nothing accepts a connection or the node does not know the request.
func Advise(err error) error { return advice.AddTo(err) }

// adviseOnNodes is [Advise] for a command whose --node is known. That may be the address of a page, and not of a node.
func adviseOnNodes(err error, nodes string) error {
	if client.Code(err) != api.CodeNotFound {
		return Advise(err)
	}
	for node := range strings.SplitSeq(nodes, ",") {
		if path := pathOf(node); path != "" {
			return fmt.Errorf("%w; leave %s out of the node's address. If a proxy needs that path, update the node", err, path)
		}
	}
	return Advise(err)
}

// pathOf returns the path in the address of a node, unless it is that of the API.
func pathOf(node string) string {
	if !strings.Contains(node, "://") {
		node = "http://" + node
	}
	address, err := url.Parse(node)
	if err != nil {
		return ""
	}
	return strings.TrimSuffix(strings.TrimRight(address.Path, "/"), "/api/v1")
}

// whyNoAnswer begins the notice that a command retries.
func whyNoAnswer(err error) string {
	if dial, ok := errors.AsType[*net.OpError](err); ok && errors.Is(err, syscall.ECONNREFUSED) {
		if address, isTCP := dial.Addr.(*net.TCPAddr); isTCP && address.IP.IsLoopback() {
			return fmt.Sprintf("no node runs at %s on this machine: start one with 'posnet devnet', "+
				"or name another with --node or POSNET_NODE", address)
		}
	}
	return Advise(err).Error()
}
